---
- name: Read the CAs, if any
  quorum.etcd.role_step: {name: ca.read}
  register: etcd_cluster__ca
  run_once: true

# If the run holds the lease on the first host, this takes it on the others.
- name: Inspect the host
  quorum.etcd.role_step: {name: hosts.inspect}
  register: etcd_cluster__observed

- name: Check the prerequisites
  quorum.etcd.role_step: {name: hosts.check}
  register: etcd_cluster__checked
