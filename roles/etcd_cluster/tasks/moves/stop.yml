---
- name: Stop {{ etcd_cluster__move.name }} before its removal
  quorum.etcd.role_step: {name: members.stop}
