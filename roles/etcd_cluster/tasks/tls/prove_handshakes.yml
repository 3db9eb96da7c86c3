---
# With the certificates in use, and as etcd itself connects: by the names in the URLs, and with certificates of its own.
- name: Prove that clients and members can shake hands
  quorum.etcd.etcd_served_certificate:
    certificates:
      - certificate: "{{ etcd_cluster__pki }}/client.crt"
        key: "{{ etcd_cluster__pki }}/client.key"
        ca_cert: "{{ etcd_cluster__pki }}/ca.crt"
        accepted_by: "{{ etcd_cluster__options.client_urls | select('match', '^https:') | list }}"
      - certificate: "{{ etcd_cluster__pki }}/peer.crt"
        key: "{{ etcd_cluster__pki }}/peer.key"
        ca_cert: "{{ etcd_cluster__pki }}/peer-ca.crt"
        accepted_by: >-
          {{ etcd_cluster__proven_hosts | default(etcd_cluster__found_hosts) | map(attribute='peer_urls') | flatten
             | select('match', '^https:') | list }}
    listen_urls: "{{ etcd_cluster__options.listen_peer_urls }}"
    request_timeout: "{{ etcd_cluster__options.request_timeout }}"
  register: etcd_cluster__handshakes
  failed_when: etcd_cluster__handshakes is failed and not etcd_cluster__collects_failures | default(false)
