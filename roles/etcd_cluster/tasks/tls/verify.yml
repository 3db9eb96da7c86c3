---
# Connects as etcd does: to the names in the URLs, with the live certificates. `check` reports failures as findings.
- name: Verify TLS connections between members and from clients
  quorum.etcd.etcd_served_certificate:
    certificates: "{{ lookup('quorum.etcd.role_value', 'handshakes') }}"
    listen_urls: "{{ etcd_cluster__options.listen_peer_urls }}"
    request_timeout: "{{ etcd_cluster__options.request_timeout }}"
  register: etcd_cluster__handshakes
  failed_when: etcd_cluster__handshakes is failed and etcd_cluster__desired.entry_point != 'check'
  vars:
    etcd_cluster__reads_failure: "{{ etcd_cluster__desired.entry_point == 'check' }}"
  when: etcd_cluster__options.tls
