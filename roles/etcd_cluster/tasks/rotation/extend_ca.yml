---
- name: Extend the expired CAs with the same keys
  quorum.etcd.role_step: {name: ca.extend}
  register: etcd_cluster__ca
  run_once: true

- name: Inspect the host again
  quorum.etcd.role_step: {name: hosts.inspect}
  register: etcd_cluster__observed

- name: Plan the certificates again
  quorum.etcd.role_step: {name: hosts.check, options: {is_prepared: true}}
  register: etcd_cluster__checked
