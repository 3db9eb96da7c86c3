---
- name: Wait until the learner has caught up, then promote {{ etcd_cluster__move.name }}
  quorum.etcd.role_step: {name: members.promote}
  run_once: true
