---
- name: Create the new CAs
  quorum.etcd.role_step: {name: ca.prepare_new}
  register: etcd_cluster__ca_created
  run_once: true

- name: Renew the lease
  quorum.etcd.role_step: {name: transition.confirm_stage, options: {guards_clients: false}}

- name: Move the new CAs to new-trusted
  quorum.etcd.role_step: {name: ca.trust_new}
  register: etcd_cluster__ca
  run_once: true
