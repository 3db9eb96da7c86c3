---
- name: Show the summary
  quorum.etcd.role_step: {name: reports.summarize}
  register: etcd_cluster__history
  run_once: true
