---
- name: Verify the restored data
  quorum.etcd.role_step: {name: restore.verify}
