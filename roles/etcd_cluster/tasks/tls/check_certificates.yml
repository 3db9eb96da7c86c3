---
- name: Check the certificates before etcd uses them
  quorum.etcd.etcd_certificate_check:
    certificates:
      - certificate: "{{ etcd_cluster__candidates['server.crt'] }}"
        key: "{{ etcd_cluster__candidates['server.key'] }}"
        ca_cert: "{{ etcd_cluster__candidates['ca.crt'] }}"
        names: "{{ etcd_cluster__server_names }}"
      - certificate: "{{ etcd_cluster__candidates['peer.crt'] }}"
        key: "{{ etcd_cluster__candidates['peer.key'] }}"
        ca_cert: "{{ etcd_cluster__candidates['peer-ca.crt'] }}"
        names: "{{ etcd_cluster__peer_names }}"
      - certificate: "{{ etcd_cluster__candidates['client.crt'] }}"
        key: "{{ etcd_cluster__candidates['client.key'] }}"
        ca_cert: "{{ etcd_cluster__candidates['ca.crt'] }}"
        usages: [clientAuth]
        anonymous: "{{ etcd_cluster__root_password | length > 0 }}"
