---
- name: Check the given certificates
  quorum.etcd.given_certificate_check:
    certificates:
      - certificate: "{{ etcd_cluster__options.server_cert }}"
        key: "{{ etcd_cluster__options.server_key }}"
        ca_cert: "{{ etcd_cluster__options.ca_cert }}"
        names: "{{ etcd_cluster__server_names }}"
      - certificate: "{{ etcd_cluster__options.peer_cert }}"
        key: "{{ etcd_cluster__options.peer_key }}"
        ca_cert: "{{ etcd_cluster__options.peer_ca_cert }}"
        names: "{{ etcd_cluster__peer_names }}"
      - certificate: "{{ etcd_cluster__options.client_cert }}"
        key: "{{ etcd_cluster__options.client_key }}"
        ca_cert: "{{ etcd_cluster__options.ca_cert }}"
        usages: [clientAuth]
        anonymous: "{{ etcd_cluster__root_password | length > 0 }}"
