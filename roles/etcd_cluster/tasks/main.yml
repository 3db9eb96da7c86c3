---
# The playbook `deploy`. The other entry points are made of the same parts.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: main

- name: Deploy and maintain one etcd cluster on the hosts of the group
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__due_certificates: "{{ (etcd_cluster__certificate_plan | default({})).due | default([]) }}"
  block:
    - name: Take the lease, and gather the state of the hosts
      ansible.builtin.import_tasks: common/check_and_gather.yml

    - name: Replace the certificates that nobody accepts
      ansible.builtin.include_tasks: tls/replace_unusable.yml
      when:
        - (etcd_cluster__certificate_plan | default({})).unusable | default([]) | length > 0
        - not ansible_check_mode

    - name: Open the ports in the firewall
      ansible.builtin.include_tasks: install/open_firewall.yml
      when: etcd_cluster__options.manage_firewall

    - name: Show which certificates are replaced first
      ansible.builtin.import_tasks: tls/show_cut_off.yml

    - name: Plan, and carry out the plan
      ansible.builtin.include_tasks: common/plan_and_carry_out.yml
      when: not etcd_cluster__is_cut_off
  always:
    - name: Release the lease of the cluster
      ansible.builtin.import_tasks: common/release_lease.yml
