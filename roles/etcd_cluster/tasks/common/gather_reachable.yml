---
# Unreachable hosts are left out.
- name: Gather the etcd state of the host
  quorum.etcd.etcd_host_info:
    name: "{{ etcd_cluster__options.member_name }}"
    peer_urls: "{{ etcd_cluster__options.peer_urls }}"
    client_urls: "{{ etcd_cluster__options.client_urls }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wal_dir: "{{ etcd_cluster__log_dir if etcd_cluster__options.wal_dir else omit }}"
    service: "{{ etcd_cluster__options.service }}"
    expiry_files: "{{ etcd_cluster__certificate_files | select('match', '.*[.]crt$') | list }}"
    expires_within_days: "{{ etcd_cluster__options.renew_before_days }}"
    program: "{{ etcd_cluster__program }}"
    backup_timer: "{{ etcd_cluster__backup_timer_file }}"
    backup_dir: "{{ etcd_cluster__options.backup_host_dir }}"
  register: etcd_cluster__found
  ignore_unreachable: true

- name: Stop if no host can be reached
  ansible.builtin.fail:
    msg: None of the hosts of the group {{ etcd_cluster__options.group }} can be reached.
  when: etcd_cluster__found_hosts | length == 0
  run_once: true
