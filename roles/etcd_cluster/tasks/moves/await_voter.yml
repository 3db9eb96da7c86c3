---
- name: Wait for the first start of {{ etcd_cluster__move.name }}
  quorum.etcd.role_step: {name: members.await_voter}
  run_once: true
