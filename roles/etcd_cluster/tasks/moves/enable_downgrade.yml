---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Enable the downgrade and wait until every member is ready
  quorum.etcd.etcd_downgrade:
    release: "{{ etcd_cluster__desired.version }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
