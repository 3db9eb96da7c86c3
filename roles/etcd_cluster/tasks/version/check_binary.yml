---
- name: Read the version of the binary
  quorum.etcd.etcd_host_info:
    name: "{{ etcd_cluster__options.member_name }}"
    peer_urls: "{{ etcd_cluster__options.peer_urls }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    program: "{{ etcd_cluster__binary }}"
  register: etcd_cluster__binary_info

- name: Verify the version of the binary
  quorum.etcd.role_check:
    name: binary_version
