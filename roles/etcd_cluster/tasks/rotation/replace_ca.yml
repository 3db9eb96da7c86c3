---
- name: Check that no client would be locked out
  quorum.etcd.role_step: {name: transition.confirm_stage}

- name: Copy the new CAs over the old ones
  quorum.etcd.role_step: {name: ca.replace_old}
  register: etcd_cluster__ca
  run_once: true
