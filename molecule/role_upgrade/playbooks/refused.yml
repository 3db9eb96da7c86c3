---
- name: Check that unsafe runs are refused
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Try to upgrade
      ansible.builtin.import_tasks: ../../shared/refused.yml
      vars:
        refused_playbook: quorum.etcd.upgrade

- name: Verify that nothing changed
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Verify the version of the binary
      ansible.builtin.command: /opt/etcd/bin/etcd --version
      register: program
      changed_when: false
      failed_when: "'etcd Version: ' ~ refused_among not in program.stdout_lines"

    - name: Verify that no staged files remain
      ansible.builtin.command: ls --almost-all /opt/etcd/bin
      register: beside
      changed_when: false
      failed_when: beside.stdout_lines != ['etcd', 'etcdctl']
