---
# For the playbooks that must work during an outage.
- name: Inspect the host
  quorum.etcd.etcd_host_info:
    name: "{{ etcd_cluster__options.member_name }}"
    peer_urls: "{{ etcd_cluster__options.peer_urls }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wal_dir: "{{ etcd_cluster__desired.custom_wal_dir or omit }}"
    client_urls: "{{ etcd_cluster__options.client_urls }}"
    service: "{{ etcd_cluster__options.service }}"
    supervisor: "{{ etcd_cluster__desired.supervisor if etcd_cluster__desired.is_foreign else omit }}"
    program: "{{ etcd_cluster__desired.binary }}"
    expiry_files: "{{ etcd_cluster__desired.certificate_files }}"
    expires_within_days: "{{ etcd_cluster__options.renew_before_days }}"
    backup_timer: "{{ omit if etcd_cluster__desired.has_foreign_timer else etcd_cluster__desired.backup_timer_file }}"
    backup_dir: "{{ etcd_cluster__options.backup_host_dir }}"
    files: ["{{ etcd_cluster__desired.backup_config_file }}"]
    read: "{{ etcd_cluster__desired.bundle_files[:1] }}"
    trust_files: "{{ etcd_cluster__desired.trust_files }}"
  register: etcd_cluster__observed
  ignore_unreachable: true

- name: Check that a host is reachable
  quorum.etcd.role_check:
    name: reachable_hosts
  run_once: true
