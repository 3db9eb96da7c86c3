---
- name: Prevent a start without data of {{ etcd_cluster__move.name }}
  quorum.etcd.role_step: {name: members.fence}
