---
- name: Make the hosts, and the cluster that the scenario starts from
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    # `make environment` links the collection to where Ansible looks for it, too; but Molecule may be called without
    # make, or in a checkout that was moved since.
    - name: Start all members at once
      ansible.builtin.shell:
        cmd: |
          {{ ansible_playbook_python }} tools/environment.py link &&
          {{ ansible_playbook_python }} -m etcd_testbed.docker create
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      register: lab
      changed_when: true
      failed_when: false

    - name: Say what is missing
      ansible.builtin.fail:
        msg: "{{ lab.stderr | default(lab.msg, true) }}"
      when: lab.rc != 0
