---
# Parses the role's variables and reports all their problems at once. Later tasks read only the result.
- name: Check the options
  quorum.etcd.role_options:
    entry_point: "{{ etcd_cluster__entry_point }}"
    overrides: "{{ etcd_cluster__overrides | default({}) }}"
    unreachable: "{{ etcd_cluster__left_out | default([]) }}"
    evaluate: [etcd_cluster__all_settings, etcd_cluster__unit_mark]
  register: etcd_cluster__options
  any_errors_fatal: true
  vars:
    # The arguments with which the action runs member_address_info if the address is not set.
    etcd_cluster__address_query:
      settings_file: "{{ etcd_cluster__settings_file }}"
      urls:
        initial-advertise-peer-urls: "{{ etcd_cluster__options.peer_urls }}"
        advertise-client-urls: "{{ etcd_cluster__options.client_urls }}"
        listen-peer-urls: "{{ etcd_cluster__options.listen_peer_urls | default([]) }}"
        listen-client-urls: "{{ etcd_cluster__options.listen_client_urls | default([]) }}"
        listen-metrics-urls: "{{ etcd_cluster__options.metrics_urls | default([]) }}"
      certificate: >-
        {{ etcd_cluster__pki ~ '/server.crt'
           if etcd_cluster__options.tls and etcd_cluster__options.certificates | default('') == 'private_ca' else '' }}
