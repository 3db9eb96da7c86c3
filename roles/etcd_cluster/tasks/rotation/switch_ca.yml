---
- name: Check that no client would be locked out
  quorum.etcd.role_step: {name: transition.confirm_stage}

- name: Move the new CAs to new-signing
  quorum.etcd.role_step: {name: ca.sign_with_new}
  register: etcd_cluster__ca
  run_once: true

- name: Inspect the host again
  quorum.etcd.role_step: {name: hosts.inspect}
  register: etcd_cluster__observed

- name: Plan the certificates again
  quorum.etcd.role_step: {name: hosts.check, options: {is_prepared: true}}
  register: etcd_cluster__checked
