---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Update the clients
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/clients/update.yml"
