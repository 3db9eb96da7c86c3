---
# Something else maintains these files, so they may have changed since the member started.
- name: Check the certificates on the host
  quorum.etcd.etcd_certificate_check:
    certificates: "{{ lookup('quorum.etcd.role_value', 'host_file_checks').certificates }}"

- name: Verify that the members accept the peer certificate
  quorum.etcd.etcd_served_certificate:
    certificates: "{{ lookup('quorum.etcd.role_value', 'host_file_checks').handshakes }}"
    listen_urls: "{{ etcd_cluster__options.listen_peer_urls }}"
    request_timeout: "{{ etcd_cluster__options.request_timeout }}"
  when: lookup('quorum.etcd.role_value', 'host_file_checks').handshakes[0].accepted_by | length > 0
