---
- name: Stop etcd and delete the stale data of {{ etcd_cluster__move.name }}
  quorum.etcd.role_step: {name: members.wipe}
  register: etcd_cluster__wiped
