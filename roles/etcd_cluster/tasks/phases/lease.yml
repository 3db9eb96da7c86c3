---
# One run at a time changes a cluster. Of two concurrent runs, only the one that gets the first host continues.
- name: Take the lease on the first host
  quorum.etcd.role_step: {name: lease.take}
  run_once: true

# A long task renews its lease on one host only.
- name: Take the lease on every host
  quorum.etcd.role_step: {name: lease.join}
  any_errors_fatal: true
