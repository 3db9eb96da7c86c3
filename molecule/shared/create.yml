---
- name: Create the hosts and the initial cluster
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    # `make environment` also links the collection into the collections path, but Molecule may run without make, or in a
    # checkout that has moved.
    - name: Start all members at once
      ansible.builtin.shell:
        cmd: |
          {{ ansible_playbook_python }} tools/environment.py link &&
          {{ ansible_playbook_python }} -m etcd_testbed.docker create
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      register: lab
      changed_when: true
      failed_when: false

    - name: Report the error
      ansible.builtin.fail:
        msg: "{{ lab.stderr | default(lab.msg, true) }}"
      when: lab.rc != 0
