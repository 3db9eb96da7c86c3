---
- name: Renew the leases outside the limit
  quorum.etcd.role_step: {name: hosts.renew_lease}
  loop: "{{ lookup('quorum.etcd.role_value', 'outside_limit') }}"
  loop_control:
    loop_var: etcd_cluster__excluded_host
  run_once: true
