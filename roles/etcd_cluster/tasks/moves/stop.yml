---
- name: Stop etcd before the removal of {{ etcd_cluster__move.name }}
  quorum.etcd.role_step: {name: members.stop}
