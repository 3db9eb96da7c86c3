---
- name: Build the release archives
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Pack the releases of the test bed
      ansible.builtin.command:
        argv: >-
          {{ [ansible_playbook_python, 'molecule/shared/pack.py',
              lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY')] + packed }}
        chdir: "{{ lookup('ansible.builtin.env', 'MOLECULE_PROJECT_DIRECTORY') }}"
      changed_when: true
