---
# The playbook `deploy`. Other entry points are built from the same phases.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: main

# Most runs have nothing to do, so the lease is taken only after a first plan.
- name: Deploy the cluster
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Read the CAs
      ansible.builtin.import_tasks: ca/read.yml

    - name: Inspect the hosts
      ansible.builtin.import_tasks: host/inspect.yml

    - name: Plan the certificates
      ansible.builtin.import_tasks: tls/plan.yml
      when: lookup('quorum.etcd.role_value', 'is_undisturbed')

    - name: Check the prerequisites
      quorum.etcd.role_check:
        name: preflight
        value: host_work
      register: etcd_cluster__checked
      when: lookup('quorum.etcd.role_value', 'is_undisturbed')

    - name: Plan
      ansible.builtin.import_tasks: plan/cluster.yml
      when: lookup('quorum.etcd.role_value', 'can_plan_first')

    - name: Apply the changes
      ansible.builtin.include_tasks: "{{ etcd_cluster__step }}.yml"
      loop: "{{ lookup('quorum.etcd.role_value', 'deployment_steps') }}"
      loop_control:
        loop_var: etcd_cluster__step

- name: Show the summary
  ansible.builtin.import_tasks: summary/show.yml
