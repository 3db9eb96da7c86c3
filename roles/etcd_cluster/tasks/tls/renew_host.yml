---
- name: Renew the lease before the change
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Prove that the members accept the new certificates of {{ etcd_cluster__turn }}
  quorum.etcd.etcd_served_certificate:
    certificates:
      - certificate: "{{ etcd_cluster__candidates['server.crt'] }}"
        key: "{{ etcd_cluster__candidates['server.key'] }}"
        accepted_by: "{{ etcd_cluster__own_client_urls }}"
      - certificate: "{{ etcd_cluster__candidates['peer.crt'] }}"
        key: "{{ etcd_cluster__candidates['peer.key'] }}"
        accepted_by: "{{ etcd_cluster__peer_urls_in_use }}"
      - certificate: "{{ etcd_cluster__candidates['client.crt'] }}"
        key: "{{ etcd_cluster__candidates['client.key'] }}"
        accepted_by: "{{ etcd_cluster__own_client_urls }}"
    listen_urls: "{{ etcd_cluster__options.listen_peer_urls }}"
    request_timeout: "{{ etcd_cluster__options.request_timeout }}"
  when: etcd_cluster__options.member_name == etcd_cluster__turn
  vars: &urls
    # Members reach each other at their peer URLs. At its client URLs a host reaches at least itself. A member that is
    # not healthy cannot prove anything.
    etcd_cluster__own_client_urls: "{{ etcd_cluster__own_member.client_urls | select('match', '^https:') | list }}"
    etcd_cluster__own_peer_urls: "{{ etcd_cluster__own_member.peer_urls | select('match', '^https:') | list }}"
    etcd_cluster__peer_urls_in_use: >-
      {{ etcd_cluster__plan.members | selectattr('name', 'in', etcd_cluster__plan.connected)
         | map(attribute='peer_urls') | flatten
         | select('match', '^https:') | list }}

- name: Install the new certificates of {{ etcd_cluster__turn }}
  quorum.etcd.member_change:
    state: activated
    record: "{{ etcd_cluster__record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    only: "{{ etcd_cluster__certificate_files | difference(etcd_cluster__bundle_files) }}"
  when: etcd_cluster__options.member_name == etcd_cluster__turn

# If this fails, the end of the run restores the previous certificates.
- name: Prove that the new certificates are served by {{ etcd_cluster__turn }}
  quorum.etcd.etcd_served_certificate:
    certificates:
      - certificate: "{{ etcd_cluster__pki }}/server.crt"
        key: "{{ etcd_cluster__pki }}/server.key"
        ca_cert: "{{ etcd_cluster__pki }}/ca.crt"
        served_at: "{{ etcd_cluster__own_client_urls }}"
      - certificate: "{{ etcd_cluster__pki }}/peer.crt"
        key: "{{ etcd_cluster__pki }}/peer.key"
        ca_cert: "{{ etcd_cluster__pki }}/peer-ca.crt"
        served_at: "{{ etcd_cluster__own_peer_urls }}"
      - certificate: "{{ etcd_cluster__pki }}/peer.crt"
        key: "{{ etcd_cluster__pki }}/peer.key"
        accepted_by: "{{ etcd_cluster__peer_urls_in_use }}"
      - certificate: "{{ etcd_cluster__pki }}/client.crt"
        key: "{{ etcd_cluster__pki }}/client.key"
        accepted_by: "{{ etcd_cluster__own_client_urls }}"
    listen_urls: "{{ etcd_cluster__options.listen_peer_urls }}"
    request_timeout: "{{ etcd_cluster__options.request_timeout }}"
  when: etcd_cluster__options.member_name == etcd_cluster__turn
  vars: *urls

- name: Commit the new certificates of {{ etcd_cluster__turn }}
  quorum.etcd.member_change:
    state: committed
    record: "{{ etcd_cluster__record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    only: []
  when: etcd_cluster__options.member_name == etcd_cluster__turn
