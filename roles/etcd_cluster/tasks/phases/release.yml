---
# After a run_once task has failed, Ansible runs `always` on one host only, so one host does this for all. It also rolls
# back unfinished changes, and starts the units that depend on etcd.
- name: Release the remaining leases
  quorum.etcd.role_step: {name: lease.release}
  loop: "{{ lookup('quorum.etcd.role_value', 'leased_hosts') }}"
  loop_control:
    loop_var: etcd_cluster__leased_host
  run_once: true
  any_errors_fatal: false
  ignore_unreachable: true
