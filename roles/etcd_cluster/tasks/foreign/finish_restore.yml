---
# Also finishes an interrupted run that has left nothing to plan.
- name: Start the API servers
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/foreign/api_servers.yml"
  vars:
    etcd_cluster__api_server_state: started

# The role's own unit does this when the member is ready.
- name: Remove the temporary files of the restore
  ansible.builtin.file:
    path: "{{ etcd_cluster__desired[etcd_cluster__item] }}"
    state: absent
  loop: [snapshot_copy, unfinished_file]
  loop_control:
    loop_var: etcd_cluster__item
