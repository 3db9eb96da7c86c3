---
# The playbook `plan`: shows what `deploy` would do.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: plan

- name: Plan the deployment
  any_errors_fatal: true
  block:
    - name: Warn about a run in progress, if any
      quorum.etcd.role_step: {name: lease.warn}
      run_once: true

    - name: Examine the hosts
      ansible.builtin.import_tasks: >-
        {{ role_path }}/tasks/{{ 'limit' if ansible_limit is defined else 'phases' }}/examine.yml

    - name: Select addresses and read the WALs
      ansible.builtin.include_tasks: phases/prepare.yml
      when: etcd_cluster__checked.preparations | length > 0

    - name: Plan
      ansible.builtin.import_tasks: phases/plan.yml

    - name: List the other changes
      quorum.etcd.role_step: {name: plan.show_other_changes}
      run_once: true

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
