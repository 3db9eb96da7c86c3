---
- name: Replace and verify the certificates of {{ etcd_cluster__move.name }}
  quorum.etcd.role_step: {name: change.renew_certificates}
