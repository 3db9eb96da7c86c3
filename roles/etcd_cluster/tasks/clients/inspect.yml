---
# The client hosts need not be in the play.
- name: Inspect the clients
  quorum.etcd.client_files:
    dest: "{{ etcd_cluster__client.dest }}"
    owner: "{{ etcd_cluster__client.owner }}"
    files: "{{ etcd_cluster__request.files }}"
    secrets: "{{ etcd_cluster__request.secrets }}"
    live_files: "{{ etcd_cluster__request.live_files }}"
    reload_command: "{{ etcd_cluster__client.reload_command }}"
    manifest: "{{ etcd_cluster__client.manifest or omit }}"
    flags: "{{ etcd_cluster__request.flags }}"
    certificate: "{{ etcd_cluster__request.certificate or omit }}"
    processes: "{{ etcd_cluster__request.processes }}"
    request_timeout: "{{ etcd_cluster__options.request_timeout }}"
  loop: "{{ lookup('quorum.etcd.role_value', 'client_targets') }}"
  loop_control:
    loop_var: etcd_cluster__client
    label: "{{ etcd_cluster__client.label }}"
  register: etcd_cluster__client_states
  check_mode: true
  diff: "{{ etcd_cluster__show_clients | default(false) }}"
  changed_when: etcd_cluster__show_clients | default(false) and etcd_cluster__client_states is changed
  # With run_once, an unreachable host would otherwise end the play. The next task reports failures.
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true
  run_once: true
  delegate_to: "{{ etcd_cluster__client.host }}"
  vars:
    etcd_cluster__request: "{{ lookup('quorum.etcd.role_value', 'client_request') }}"

- name: Verify that the clients were inspected
  quorum.etcd.role_check:
    name: inspected_clients
  run_once: true
