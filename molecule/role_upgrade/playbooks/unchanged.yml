---
- name: Verify that nothing changed
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Verify the version of the binary
      ansible.builtin.command: /opt/etcd/bin/etcd --version
      register: program
      changed_when: false
      failed_when: "'etcd Version: 3.4.23' not in program.stdout_lines"

    - name: Verify that no staged files remain
      ansible.builtin.command: ls --almost-all /opt/etcd/bin
      register: beside
      changed_when: false
      failed_when: beside.stdout_lines != ['etcd', 'etcdctl']
