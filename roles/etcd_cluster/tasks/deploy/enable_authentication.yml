---
# After the moves, so that no member joins while users and roles are incomplete.
- name: Enable authentication
  quorum.etcd.etcd_authentication:
    root_password: "{{ etcd_cluster__root_password }}"
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__enabled
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
