---
- name: Remove {{ etcd_cluster__move.name or etcd_cluster__move.id }}
  quorum.etcd.role_step: {name: members.remove}
  run_once: true
