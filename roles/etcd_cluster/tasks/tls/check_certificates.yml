---
- name: Check the certificates before etcd uses them
  quorum.etcd.etcd_certificate_check:
    certificates:
      - certificate: "{{ etcd_cluster__leaf_dir }}/server.crt"
        key: "{{ etcd_cluster__leaf_dir }}/server.key"
        ca_cert: "{{ etcd_cluster__pki }}/ca.crt"
        names: "{{ etcd_cluster__server_names }}"
      - certificate: "{{ etcd_cluster__leaf_dir }}/peer.crt"
        key: "{{ etcd_cluster__leaf_dir }}/peer.key"
        ca_cert: "{{ etcd_cluster__pki }}/peer-ca.crt"
        names: "{{ etcd_cluster__peer_names }}"
      - certificate: "{{ etcd_cluster__leaf_dir }}/client.crt"
        key: "{{ etcd_cluster__leaf_dir }}/client.key"
        ca_cert: "{{ etcd_cluster__pki }}/ca.crt"
        usages: [clientAuth]
        anonymous: "{{ etcd_cluster__root_password | length > 0 }}"
