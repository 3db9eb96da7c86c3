---
- name: Activate any TLS files that are not in use
  quorum.etcd.role_step: {name: change.activate_tls}
