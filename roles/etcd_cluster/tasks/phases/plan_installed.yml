---
- name: Read any WALs that a newer member must replay
  quorum.etcd.role_step: {name: hosts.inspect_again}
  register: etcd_cluster__observed

- name: Plan the cluster changes
  quorum.etcd.role_step: {name: plan.cluster, options: {may_defer_checks: false}}
  register: etcd_cluster__plan
  diff: false
  run_once: true
