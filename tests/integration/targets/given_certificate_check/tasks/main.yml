---
- name: Check a client certificate that etcd accepts
  quorum.etcd.given_certificate_check:
    certificates:
      - &client
        certificate: "{{ setup_etcd_cluster.connection.client_cert }}"
        key: "{{ setup_etcd_cluster.connection.client_key }}"
        ca_cert: "{{ setup_etcd_cluster.connection.ca_cert }}"
        usages: [clientAuth]

- name: Check it for a server that it does not name
  quorum.etcd.given_certificate_check:
    certificates:
      - <<: *client
        names: [n1.example.org]
  register: refused
  failed_when: refused.refusal.code != 'unusable_certificate'
