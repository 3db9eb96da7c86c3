---
# For the playbooks that must work during an outage.
- name: Inspect the host
  quorum.etcd.role_step: {name: hosts.inspect_briefly}
  register: etcd_cluster__observed
  ignore_unreachable: true
  # In a play with any_errors_fatal, even an ignored unreachable host would end the play, and without a failure.
  any_errors_fatal: false

- name: Identify the cluster
  quorum.etcd.role_step: {name: identity.verify}
  run_once: true
