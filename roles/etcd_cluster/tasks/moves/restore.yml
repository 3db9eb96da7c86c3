---
- name: Rehearse the restore and stage the data
  quorum.etcd.role_step: {name: restore.stage}
  register: etcd_cluster__staged_data

- name: Record the new revision
  quorum.etcd.role_step: {name: restore.record_revision}

- name: Mark the clients for a reload, if any
  quorum.etcd.role_step: {name: restore.request_reload}
  loop: "{{ lookup('quorum.etcd.role_value', 'client_targets') }}"
  loop_control:
    loop_var: etcd_cluster__client
    label: "{{ etcd_cluster__client.label }}"
  # No client may block a restore. Their update reports any problem.
  ignore_errors: true # noqa: ignore-errors
  ignore_unreachable: true
  run_once: true

- name: Stop the API servers, if any
  quorum.etcd.role_step: {name: restore.stop_api_servers}

# The cluster is down from here until a later move has started it.
- name: Stop etcd
  quorum.etcd.role_step: {name: restore.stop}
