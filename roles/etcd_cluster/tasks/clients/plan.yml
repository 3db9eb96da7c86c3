---
# Shows the changes to the clients, and stops before the cluster changes if they cannot be made.
- name: Inspect the clients
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/clients/inspect.yml"
  vars:
    etcd_cluster__show_clients: true

- name: Check the client prerequisites
  quorum.etcd.role_check:
    name: client_preflight
  run_once: true

- name: Plan the users of the clients, or move the clients off the endpoints that will close
  ansible.builtin.include_tasks: "{{ etcd_cluster__client_step }}.yml"
  loop: "{{ lookup('quorum.etcd.role_value', 'client_plan_steps') }}"
  loop_control:
    loop_var: etcd_cluster__client_step
  vars:
    etcd_cluster__handover: true
