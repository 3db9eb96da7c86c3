---
# The playbook `plan`: what `deploy` would do, and nothing else.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: "{{ etcd_cluster__alias | default('plan') }}"

- name: Plan the etcd cluster of the group
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__due_certificates: "{{ (etcd_cluster__certificate_plan | default({})).due | default([]) }}"
    etcd_cluster__only_shows: true
  block:
    - name: Take the lease, and gather the state of the hosts
      ansible.builtin.import_tasks: common/check_and_gather.yml

    - name: Show which certificates are replaced first
      ansible.builtin.import_tasks: tls/show_cut_off.yml

    - name: Plan what can be planned
      when: not etcd_cluster__is_cut_off
      block:
        - name: Plan
          ansible.builtin.import_tasks: common/plan_cluster.yml

        - name: Plan authentication
          ansible.builtin.import_tasks: common/plan_authentication.yml

        # A plan with moves is shown as a difference.
        - name: Show that there is nothing to do
          quorum.etcd.show:
            text: "{{ etcd_cluster__plan.text }}"
          run_once: true
          when: etcd_cluster__plan is not changed and etcd_cluster__authentication is not changed
