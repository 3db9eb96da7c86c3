---
# With a placeholder as the default, the variables show whether the address is unset, and which URLs are made of it.
- name: Read the address of the existing member
  quorum.etcd.member_address_info:
    settings_file: "{{ etcd_cluster__settings_file }}"
    urls:
      initial-advertise-peer-urls: "{{ etcd_cluster_peer_urls }}"
      advertise-client-urls: "{{ etcd_cluster_client_urls }}"
      listen-peer-urls: "{{ etcd_cluster_listen_peer_urls }}"
      listen-client-urls: "{{ etcd_cluster_listen_client_urls }}"
      listen-metrics-urls: "{{ etcd_cluster_metrics_urls }}"
    certificate: "{{ etcd_cluster__pki ~ '/server.crt' if etcd_cluster__is_private_ca else omit }}"
  register: etcd_cluster__existing
  when: etcd_cluster_address == etcd_cluster__default_address
  vars:
    etcd_cluster__default_address: address.invalid
