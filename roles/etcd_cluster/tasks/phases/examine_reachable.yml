---
# For the playbooks that must work during an outage.
- name: Inspect the host
  quorum.etcd.role_step: {name: hosts.inspect_briefly}
  register: etcd_cluster__observed
  ignore_unreachable: true

- name: Check that a host is reachable
  quorum.etcd.role_step: {name: hosts.require_reachable}
  run_once: true
