---
- name: Protect the CA keys, if needed
  quorum.etcd.role_step: {name: ca.protect}
  register: etcd_cluster__ca
  run_once: true

- name: Create the private CAs, if needed
  quorum.etcd.role_step: {name: ca.create}
  register: etcd_cluster__ca_created
  run_once: true

- name: Read the CAs again, if any
  quorum.etcd.role_step: {name: ca.read}
  register: etcd_cluster__ca
  run_once: true

- name: Issue the certificates, if any are due
  quorum.etcd.role_step: {name: ca.issue}
  register: etcd_cluster__issued
  no_log: true
