---
- name: Restart two members, and attempt concurrent runs
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Restart
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}/../shared/two_runs.py"
          - quorum.etcd.restart
          - Make the planned moves
          - "{{ expected | to_json }}"
          - --inventory={{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/inventory
          - --extra-vars={{ restart_variables | to_json }}
      changed_when: true
      vars:
        expected:
          quorum.etcd.deploy: refused
          quorum.etcd.remove: refused
          quorum.etcd.status: warned
