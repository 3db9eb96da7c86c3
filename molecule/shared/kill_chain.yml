---
# Runs a playbook repeatedly and kills it at random points (see kill_chain.py). The last run completes.
- name: Run a playbook with kills at random points
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    folder: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}"
    shared: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}/../shared"
  tasks:
    - name: Kill and resume the playbook repeatedly
      ansible.builtin.command:
        argv: >-
          {{ [ansible_playbook_python, shared ~ '/kill_chain.py', '--points=' ~ folder ~ '/kills/drawn', '--draw=3']
             + run_arguments + ['--inventory=' ~ folder ~ '/inventory'] }}
      register: chain
      changed_when: true

    - name: Show the kill points
      ansible.builtin.debug:
        msg: "{{ chain.stdout_lines | select('match', 'QUORUM_ETCD_KILL_SEED|killed ') }}"
