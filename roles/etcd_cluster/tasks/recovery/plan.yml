---
- name: Read the data directory
  quorum.etcd.etcd_data_dir_info:
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wal_dir: "{{ etcd_cluster__desired.custom_wal_dir or omit }}"
  register: etcd_cluster__data_dir

- name: Plan the recovery
  quorum.etcd.etcd_recovery_plan:
    hosts: "{{ lookup('quorum.etcd.role_value', 'recovery_hosts') }}"
    unreachable: "{{ etcd_cluster__unreachable }}"
    survivor: "{{ etcd_cluster__options.recover_from or omit }}"
    database_only: "{{ etcd_cluster__options.recover_database_only }}"
    accept: "{{ etcd_cluster__options.accept }}"
  register: etcd_cluster__recovery
  diff: "{{ etcd_cluster__show_plan | default(true) }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
