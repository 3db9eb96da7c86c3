---
# The playbook `replace`: a new host of the group takes the place of a member, or the member is rebuilt without its
# data.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: replace

- name: Replace a member
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__has_no_host: >-
      {{ etcd_cluster__options.member not in etcd_cluster__found_hosts | map(attribute='name') }}
    etcd_cluster__may_remove: "{{ etcd_cluster__has_no_host }}"
    etcd_cluster__is_replacement: true
    etcd_cluster__rebuild: "{{ omit if etcd_cluster__has_no_host else etcd_cluster__options.member }}"
  block:
    - name: Take the lease, and gather the state of the hosts
      ansible.builtin.import_tasks: common/check_and_gather.yml

    - name: Open the ports in the firewall
      ansible.builtin.include_tasks: install/open_firewall.yml
      when: etcd_cluster__options.manage_firewall

    - name: Plan
      ansible.builtin.import_tasks: common/plan_cluster.yml

    - name: Check that the plan is a replacement
      ansible.builtin.import_tasks: common/require_replacement.yml

    - name: Plan authentication
      ansible.builtin.import_tasks: common/plan_authentication.yml

    - name: Carry out the plan
      ansible.builtin.import_tasks: common/carry_out_plan.yml
  always:
    - name: Release the lease of the cluster
      ansible.builtin.import_tasks: common/release_lease.yml
