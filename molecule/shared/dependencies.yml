---
# Molecule may run without make, in an environment that has only Molecule, its Docker driver and testinfra.
- name: Prepare what the scenario needs
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    checkout: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
  tasks:
    - name: Refuse an old Ansible
      ansible.builtin.fail:
        msg: >-
          ansible-core {{ ansible_version.full }} is too old; install version 2.18 or newer, which needs Python 3.11
      when: ansible_version.full is version('2.18', '<')

    - name: Check Docker, and list what is missing
      ansible.builtin.command:
        argv: ["{{ ansible_playbook_python }}", -m, tools.scenarios.needs, "{{ created_by }}"]
        chdir: "{{ checkout }}"
      register: needs
      changed_when: false
      failed_when: false

    - name: Report the error
      ansible.builtin.fail:
        msg: "{{ needs.stderr | default(needs.msg, true) }}"
      when: needs.rc != 0

    - name: Provide what is missing
      ansible.builtin.include_tasks: fetch.yml
      loop: "{{ needs.stdout | from_json }}"
      loop_control:
        loop_var: need
        label: "{{ need.description }}"
