---
- name: Verify that the settings, the unit and the data directory are unchanged
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Compare the files
      ansible.builtin.command: sha256sum --check --strict --quiet /root/before
      changed_when: false

    - name: Verify that no data or marker file was created
      ansible.builtin.command: find /var/lib/etcd/data /etc/etcd/first_start.env /etc/etcd/unfinished
      register: found
      changed_when: false
      failed_when: found.stdout_lines != ['/var/lib/etcd/data']
