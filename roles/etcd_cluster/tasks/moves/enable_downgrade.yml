---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Enable the downgrade, and wait until every member is ready for it
  quorum.etcd.etcd_downgrade:
    release: "{{ etcd_cluster__upgrade_to }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
