---
# Nothing else differs from the inventory.
- name: Plan the authentication
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/plan/authentication.yml"

- name: Apply the change # noqa: no-handler
  ansible.builtin.include_tasks: deploy/change.yml
  when: etcd_cluster__authentication is changed
