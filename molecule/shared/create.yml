---
# `make environment` does this too, but Molecule may run without make, or in a checkout that has moved.
- name: Make the checkout available as a collection
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Link it into the collections path
      ansible.builtin.command:
        cmd: "{{ ansible_playbook_python }} tools/environment.py link"
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: false

- name: Create the hosts and the initial cluster
  ansible.builtin.import_playbook: ../../tests/testbed/etcd_testbed/molecule_driver/playbooks/create.yml
