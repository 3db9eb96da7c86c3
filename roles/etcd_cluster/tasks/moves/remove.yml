---
- name: Stop the member before its removal
  quorum.etcd.role_step: {name: members.stop_before_removal}

- name: Remove {{ etcd_cluster__move.name or etcd_cluster__move.id }}
  quorum.etcd.role_step: {name: members.remove}
