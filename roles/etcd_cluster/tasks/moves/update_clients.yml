---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Create the users and roles of the clients
  ansible.builtin.include_tasks: clients/accounts.yml
  when: lookup('quorum.etcd.role_value', 'client_accounts') | length > 0

- name: Take the closing endpoints off the clients
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/clients/update.yml"
  vars:
    etcd_cluster__draining: true
