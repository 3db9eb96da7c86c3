---
# The playbook `deploy`. Most runs have nothing to do, so the lease is taken only after a first plan.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: main

- name: Deploy the cluster
  any_errors_fatal: true
  block:
    - name: Examine the hosts
      ansible.builtin.import_tasks: >-
        {{ role_path }}/tasks/{{ 'limit' if ansible_limit is defined else 'phases' }}/examine.yml

    - name: Plan the cluster changes
      quorum.etcd.role_step: {name: plan.first}
      register: etcd_cluster__plan
      diff: true
      run_once: true

    - name: Verify the clients and TLS of an unchanged cluster
      ansible.builtin.include_tasks: deploy/unchanged.yml
      when: not etcd_cluster__plan.has_work and (etcd_cluster__options.tls or etcd_cluster__has_clients)

    - name: Change the cluster
      ansible.builtin.include_tasks: deploy/change.yml
      when: etcd_cluster__plan.has_work or etcd_cluster__client_work.has_work | default(false)

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
