---
- name: Renew the leases outside the limit
  quorum.etcd.role_step: {name: lease.keep}
  run_once: true
