---
- name: Verify that the plaintext writer was not disrupted
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Stop the writer
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", molecule/shared/writer.py, stop]
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      register: stopped
      changed_when: true

    # The limit allows for several elections. The tests report the second writer's gaps against one election timeout.
    - name: Verify that no write was lost or stalled
      ansible.builtin.assert:
        that:
          - report.acknowledged > 0
          - report.lost == 0
          - report.violations == []
          - report.longest_gap <= 5
        fail_msg: "{{ report | to_json }}"
      vars:
        report: "{{ stopped.stdout | from_json }}"

    - name: Delete the client certificate of one host
      ansible.builtin.file:
        path: /etc/etcd/pki/client.crt
        state: absent
      delegate_to: etcd2
