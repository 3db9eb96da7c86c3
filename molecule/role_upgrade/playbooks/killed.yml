---
# Runs upgrade in a subprocess: first in check mode, then killed when each of these tasks starts. The last run
# completes.
- name: Upgrade, and kill the run
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    killed_runs:
      - [no task at all, --check, --diff]
      - [Stage and test the new version]
      - [Restart etcd]
      - [Verify that all members run]
      - [no task at all]
  tasks:
    - name: Upgrade until the given task starts
      ansible.builtin.command:
        argv: >-
          {{ [ansible_playbook_python,
              lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') ~ '/../shared/killed.py',
              'quorum.etcd.upgrade']
             + killed_run
             + ['--extra-vars=etcd_cluster_upgrade_to=' ~ tested['3.5'],
                '--inventory=' ~ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') ~ '/inventory'] }}
      loop: "{{ killed_runs }}"
      loop_control:
        loop_var: killed_run
      register: upgraded
      changed_when: true
      failed_when: upgraded.rc != 0 or (upgraded.stdout_lines[-1] == 'killed') == (killed_run[0] == 'no task at all')
