---
# Also upgrades or downgrades the member, or makes it take a Raft snapshot.
- name: Restart {{ etcd_cluster__move.name }}
  quorum.etcd.role_step: {name: members.restart}
  register: etcd_cluster__restart
