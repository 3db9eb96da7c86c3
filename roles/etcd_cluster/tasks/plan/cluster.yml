---
- name: Plan the cluster changes
  quorum.etcd.etcd_cluster_plan:
    hosts: "{{ lookup('quorum.etcd.role_value', 'planned_hosts') }}"
    cluster_name: "{{ etcd_cluster__options.name }}"
    remove_unlisted: "{{ etcd_cluster__request.remove_unlisted }}"
    wipe_stale_data: "{{ etcd_cluster__options.wipe_stale_data }}"
    rebuild: "{{ etcd_cluster__request.rebuild or omit }}"
    certificates: "{{ etcd_cluster__request.certificates }}"
    ca_dir: "{{ etcd_cluster__request.ca_dir or omit }}"
    forget: "{{ etcd_cluster__request.forget }}"
    serve_both: "{{ etcd_cluster__request.serve_both }}"
    take_snapshots: "{{ etcd_cluster__request.take_snapshots }}"
    upgrade_to: "{{ etcd_cluster__desired.version if etcd_cluster__desired.entry_point == 'upgrade' else omit }}"
    downgrade_to: "{{ etcd_cluster__desired.version if etcd_cluster__desired.entry_point == 'downgrade' else omit }}"
    restore_from: "{{ etcd_cluster__snapshot.snapshot if etcd_cluster__desired.restores else omit }}"
    restore_token: "{{ etcd_cluster__restore_token }}"
    assume_stopped: "{{ etcd_cluster__desired.entry_point == 'recover' }}"
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__plan
  diff: "{{ etcd_cluster__show_plan | default(true) }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  vars:
    etcd_cluster__request: "{{ lookup('quorum.etcd.role_value', 'plan_request') }}"
