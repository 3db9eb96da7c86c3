---
- name: Activate the restored data and keep the old data
  quorum.etcd.role_step: {name: restore.activate}
  register: etcd_cluster__restored
