---
# Plans for the whole group at once, on a host of the group, and prints the plan. Changes nothing.
- name: Plan the etcd cluster of the group
  quorum.etcd.etcd_cluster_plan:
    hosts: "{{ etcd_cluster__planned_hosts | default(etcd_cluster__found_hosts) }}"
    remove_unlisted: "{{ etcd_cluster__may_remove | default(etcd_cluster__options.remove_unlisted) }}"
    wipe_stale_data: "{{ etcd_cluster__options.wipe_stale_data }}"
    rebuild: "{{ etcd_cluster__rebuild | default(omit) }}"
    certificates: "{{ etcd_cluster__due_certificates | default([]) }}"
    cluster_name: "{{ etcd_cluster__options.name }}"
    ca_dir: >-
      {{ etcd_cluster__options.ca_dir if etcd_cluster__is_private_ca
         and (etcd_cluster__ca | default({})).exists | default(false)
         else omit }}
    forget: "{{ etcd_cluster__forget | default(etcd_cluster__options.forget) }}"
    take_snapshots: "{{ etcd_cluster__takes_snapshots | default(false) }}"
    upgrade_to: "{{ omit if etcd_cluster__goes_down | default(false) else etcd_cluster__upgrade_to | default(omit) }}"
    downgrade_to: "{{ etcd_cluster__upgrade_to if etcd_cluster__goes_down | default(false) else omit }}"
    restore_from: "{{ etcd_cluster__restored_snapshot | default(omit) }}"
    restore_token: "{{ etcd_cluster__restore_token }}"
    serve_both: "{{ etcd_cluster__serves_both | default(false) }}"
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__plan
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  diff: "{{ etcd_cluster__shows_plan | default(true) }}"
