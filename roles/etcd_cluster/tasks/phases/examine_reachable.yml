---
# For the playbooks that must work during an outage.
- name: Inspect the host
  quorum.etcd.role_step: {name: hosts.inspect_briefly}
  register: etcd_cluster__observed
  ignore_unreachable: true

- name: Identify the cluster
  quorum.etcd.role_step: {name: identity.verify}
  run_once: true
