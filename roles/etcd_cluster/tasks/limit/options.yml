---
- name: Check the options of the hosts outside the limit
  quorum.etcd.role_options:
    entry_point: "{{ etcd_cluster__entry_point }}"
  register: etcd_cluster__excluded_options
  loop: "{{ lookup('quorum.etcd.role_value', 'outside_limit') }}"
  loop_control:
    loop_var: etcd_cluster__excluded_host
  run_once: true
  any_errors_fatal: true
