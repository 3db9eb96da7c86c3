---
- name: Create the users and roles of any clients that move to other endpoints
  quorum.etcd.role_step: {name: clients.before_update}
  run_once: true
  any_errors_fatal: true

- &inspect
  name: Inspect the clients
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

- name: Verify that the clients were inspected
  quorum.etcd.role_step: {name: clients.require_inspected}
  run_once: true

- name: Issue the client certificates, if any are due
  quorum.etcd.role_step: {name: ca.issue, options: {for_clients: true}}
  register: etcd_cluster__issued
  no_log: true
  run_once: true

- name: Update and reload the clients, one host at a time
  quorum.etcd.role_step: {name: clients.update}
  register: etcd_cluster__client_results
  loop: "{{ lookup('quorum.etcd.role_value', 'client_updates') }}"
  loop_control:
    loop_var: etcd_cluster__client
    label: "{{ etcd_cluster__client.label }}"
  when: not lookup('quorum.etcd.role_value', 'previous_item_failed')
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true
  run_once: true

- name: Verify that the clients were updated
  quorum.etcd.role_step: {name: clients.require_updated}
  run_once: true

- *inspect

- name: Verify that the clients use their endpoints
  quorum.etcd.role_step: {name: clients.require_connected}
  run_once: true
