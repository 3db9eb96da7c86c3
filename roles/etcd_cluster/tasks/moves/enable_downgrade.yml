---
- name: Enable the downgrade and wait until every member is ready
  quorum.etcd.role_step: {name: members.enable_downgrade}
  run_once: true
