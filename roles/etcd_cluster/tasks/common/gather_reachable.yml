---
# Unreachable hosts are left out.
- name: Gather the address of the host
  ansible.builtin.import_tasks: common/gather_address.yml
  ignore_unreachable: true

- name: Gather the etcd state of the host
  quorum.etcd.etcd_host_info:
    name: "{{ etcd_cluster_member_name }}"
    peer_urls: "{{ etcd_cluster_peer_urls }}"
    client_urls: "{{ etcd_cluster_client_urls }}"
    data_dir: "{{ etcd_cluster_data_dir }}"
    wal_dir: "{{ etcd_cluster__log_dir if etcd_cluster_wal_dir else omit }}"
    service: "{{ etcd_cluster_service }}"
    expiry_files: "{{ etcd_cluster__certificate_files | select('match', '.*[.]crt$') | list }}"
    expires_within_days: "{{ etcd_cluster_renew_before_days }}"
    program: "{{ etcd_cluster__program }}"
    backup_timer: "{{ etcd_cluster__backup_timer_file }}"
    backup_dir: "{{ etcd_cluster_backup_host_dir }}"
  register: etcd_cluster__found
  ignore_unreachable: true

- name: Stop if no host can be reached
  ansible.builtin.fail:
    msg: None of the hosts of the group {{ etcd_cluster_group }} can be reached.
  when: etcd_cluster__found_hosts | length == 0
  run_once: true
