---
# Finds out before any move whether authentication would lock somebody out. A cluster that does not answer yet is new,
# or is asked after its members were started. Changes nothing.
- name: Plan to enable authentication
  quorum.etcd.etcd_authentication:
    root_password: "{{ etcd_cluster__root_password }}"
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__authentication
  check_mode: true
  diff: true
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  when:
    - etcd_cluster__root_password | length > 0
    - etcd_cluster__plan.quorum is not none
    - etcd_cluster__plan.quorum.healthy >= etcd_cluster__plan.quorum.size
