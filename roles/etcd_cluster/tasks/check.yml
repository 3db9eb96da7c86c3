---
# The playbook `check`: fails if the cluster needs attention.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: check

- name: Inspect the reachable hosts
  ansible.builtin.import_tasks: phases/examine_reachable.yml

- name: Query the cluster
  quorum.etcd.role_step: {name: reports.compare}
  register: etcd_cluster__status
  run_once: true

- name: Verify any TLS connections between the healthy members
  quorum.etcd.role_step: {name: reports.try_handshakes}
  register: etcd_cluster__handshakes

- name: Test the files that have changed since the member started, if any
  quorum.etcd.role_step: {name: reports.try_start}
  register: etcd_cluster__trial
  ignore_unreachable: true
  any_errors_fatal: false

- name: Compare the host with the inventory
  quorum.etcd.role_step: {name: drift.compare_host}
  register: etcd_cluster__compared
  ignore_unreachable: true
  any_errors_fatal: false

- name: Compare authentication and users with the inventory, if it sets them
  quorum.etcd.role_step: {name: drift.compare_access}
  register: etcd_cluster__compared_access
  run_once: true

- name: Inspect the clients
  quorum.etcd.role_step: {name: clients.inspect}
  register: etcd_cluster__client_states
  loop: "{{ lookup('quorum.etcd.role_value', 'client_targets') }}"
  loop_control:
    loop_var: etcd_cluster__client
    label: "{{ etcd_cluster__client.label }}"
  # With run_once, an unreachable host would otherwise end the play. The next task reports failures.
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true
  run_once: true

- name: Report whether the cluster needs attention
  quorum.etcd.role_step: {name: diagnosis.check}
  register: etcd_cluster_diagnosis
  run_once: true
