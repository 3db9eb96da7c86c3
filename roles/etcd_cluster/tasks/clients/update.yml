---
- name: Inspect the clients
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/clients/inspect.yml"

- name: Issue the client certificates
  ansible.builtin.include_tasks:
    file: tls/issue.yml
    apply:
      run_once: true
  vars:
    etcd_cluster__for_clients: true
  when: lookup('quorum.etcd.role_value', 'certificates_to_issue') | length > 0

- name: Update and reload the clients, one host at a time
  quorum.etcd.client_files:
    dest: "{{ etcd_cluster__client.dest }}"
    owner: "{{ etcd_cluster__client.owner }}"
    files: "{{ etcd_cluster__request.files }}"
    secrets: "{{ etcd_cluster__request.secrets }}"
    live_files: "{{ etcd_cluster__request.live_files }}"
    reload_command: "{{ etcd_cluster__client.reload_command }}"
    force_reload: "{{ etcd_cluster__client.force }}"
    health_command: "{{ etcd_cluster__client.health_command }}"
    manifest: "{{ etcd_cluster__client.manifest or omit }}"
    flags: "{{ etcd_cluster__request.flags }}"
    processes: "{{ etcd_cluster__request.processes | combine({'seconds': 0}) }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  loop: "{{ lookup('quorum.etcd.role_value', 'client_updates') }}"
  loop_control:
    loop_var: etcd_cluster__client
    label: "{{ etcd_cluster__client.label }}"
    break_when:
      - etcd_cluster__client_results is failed or etcd_cluster__client_results is unreachable
  register: etcd_cluster__client_results
  # With run_once, an unreachable host would otherwise end the play. The next task reports failures.
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true
  run_once: true
  delegate_to: "{{ etcd_cluster__client.host }}"
  vars:
    etcd_cluster__request: "{{ lookup('quorum.etcd.role_value', 'client_request') }}"

- name: Verify that the clients were updated
  quorum.etcd.role_check:
    name: updated_clients
  run_once: true

- name: Inspect the updated clients # noqa: no-handler
  ansible.builtin.include_tasks: clients/inspect.yml
  when: etcd_cluster__client_results is changed

- name: Verify that the clients use their endpoints
  quorum.etcd.role_check:
    name: connected_clients
  run_once: true

- name: Report the clients that need attention
  quorum.etcd.show:
    text: "{{ lookup('quorum.etcd.role_value', 'client_notes') }}"
  run_once: true
  when: lookup('quorum.etcd.role_value', 'client_notes') | length > 0
