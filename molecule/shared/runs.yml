---
# Runs playbooks sequentially, each in a subprocess. `killed_at` kills a run when that task starts. A run with `refused`
# must fail (with exit code `code`), and one with `changes: false` must change nothing. `run_arguments` apply to all
# runs.
- name: Run playbooks
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Run
      ansible.builtin.command:
        argv: >-
          {{ [ansible_playbook_python, killer,
              run.playbook | default('quorum.etcd.rotate_certificates'), run.killed_at | default('no task at all'),
              '--inventory=' ~ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') ~ '/inventory']
             + run_arguments | default([]) + run.arguments | default([]) }}
      loop: "{{ runs }}"
      loop_control:
        loop_var: run
      register: ran
      changed_when: true
      failed_when: >-
        (ran.rc != 0) != run.refused | default(false) or ran.rc != run.code | default(ran.rc)
        or (run.says | default('')).split() | join(' ') not in ran.stdout.split() | join(' ')
        or not run.changes | default(true) and ran.stdout is search('changed=[1-9]')
        or ('killed_at' in run) != ('killed' in ran.stdout_lines[-1:])
      vars:
        killer: "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}/../shared/killed.py"
