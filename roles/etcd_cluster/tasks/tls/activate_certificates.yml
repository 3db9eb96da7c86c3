---
# etcd reads its own certificates for each connection, and its CA bundles only when it starts.
- name: Activate the certificate files that the running member does not depend on
  quorum.etcd.member_change:
    state: committed
    record: "{{ etcd_cluster__record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    only: "{{ etcd_cluster__certificate_files if etcd_cluster__serves_none else etcd_cluster__bundle_files }}"
  when:
    - etcd_cluster__found.host.running
    - >-
      etcd_cluster__serves_none
      or (etcd_cluster__host_certificates.installs_ca and 'QUORUM_ETCD_TRUST' not in etcd_cluster__found.host.outdated)
  vars:
    etcd_cluster__serves_none: >-
      {{ etcd_cluster__host_certificates.renews and etcd_cluster__options.member_name not in etcd_cluster__rolling }}

- name: Renew one host at a time
  ansible.builtin.include_tasks: tls/renew_host.yml
  loop: "{{ etcd_cluster__rolling }}"
  loop_control:
    loop_var: etcd_cluster__turn
