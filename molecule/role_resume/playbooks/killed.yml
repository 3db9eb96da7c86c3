---
# Runs deploy in a subprocess and kills it when each of these tasks starts. The last run completes.
- name: Deploy, and kill the run
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    killed_at:
      - Stage and test
      - Make the planned moves
      - Start
      - Wait until
      - no task at all
  tasks:
    - name: Deploy until the given task starts
      ansible.builtin.command:
        argv:
          - "{{ ansible_playbook_python }}"
          - "{{ lookup('ansible.builtin.env', 'MOLECULE_SCENARIO_DIRECTORY') }}/../shared/killed.py"
          - quorum.etcd.deploy
          - "{{ killed_task }}"
          - --extra-vars=etcd_cluster_group={{ killed_group }}
          - --inventory={{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}/inventory
      loop: "{{ killed_at }}"
      loop_control:
        loop_var: killed_task
      register: deployed
      changed_when: true
      failed_when: deployed.rc != 0 or (deployed.stdout_lines[-1] == 'killed') == (killed_task == 'no task at all')
