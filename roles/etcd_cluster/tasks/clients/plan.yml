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

- name: Plan the users and roles of the clients
  ansible.builtin.include_tasks: clients/accounts.yml
  when:
    - etcd_cluster__desired.read_only and etcd_cluster__desired.manages_authentication
    - etcd_cluster__pending.has_quorum
