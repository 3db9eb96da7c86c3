---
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

- name: Compare any clients and their users with the inventory
  quorum.etcd.role_step: {name: clients.find_work}
  register: etcd_cluster__client_work
  run_once: true

- name: Verify any TLS connections between members and from clients
  quorum.etcd.role_step: {name: change.verify_tls}
