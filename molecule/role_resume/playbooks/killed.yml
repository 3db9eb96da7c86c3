---
# Deploys in a process of its own, which is killed as soon as each of these tasks begins; the last run is let alone.
- name: Deploy, and kill the run
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    killed_at:
      - Test the configuration
      - Write the settings of the first start
      - Start
      - (Wait until all members|Promote)
      - no task at all
  tasks:
    - name: Deploy until the task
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
      changed_when: true
