---
# phases/examine.yml for a run with --limit.
- name: Read the CAs, if any
  quorum.etcd.role_step: {name: ca.read}
  register: etcd_cluster__ca
  run_once: true

# If the run holds the lease on the first host, this takes it on the others.
- name: Inspect the host
  quorum.etcd.role_step: {name: hosts.inspect}
  register: etcd_cluster__observed

- name: Inspect the hosts outside the limit
  quorum.etcd.role_step: {name: hosts.inspect}
  register: etcd_cluster__excluded_observed
  loop: "{{ lookup('quorum.etcd.role_value', 'outside_limit') }}"
  loop_control:
    loop_var: etcd_cluster__excluded_host
  run_once: true

- name: Check the prerequisites
  quorum.etcd.role_step: {name: hosts.check}
  register: etcd_cluster__checked
