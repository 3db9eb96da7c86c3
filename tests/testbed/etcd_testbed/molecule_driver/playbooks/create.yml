---
- name: Create the hosts and the initial cluster
  hosts: localhost
  gather_facts: false
  # Unlike keywords, variables override the scenario's inventory.
  vars:
    ansible_connection: local
    ansible_become: false
  tasks:
    - name: Start all members at once
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, etcd_testbed.docker, create]
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      register: lab
      changed_when: true
      failed_when: false

    - name: Report the error
      ansible.builtin.fail:
        msg: "{{ lab.stderr | default(lab.msg, true) }}"
      when: lab.rc != 0

    - name: Warn about settings that have no effect
      etcd_testbed_warn:
        warnings: "{{ lab.stdout_lines }}"
      when: lab.stdout != ''
