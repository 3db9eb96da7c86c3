---
- name: Show the summary
  quorum.etcd.role_summary:
  register: etcd_cluster__history
  run_once: true
