---
- name: Check the scope of the plan
  quorum.etcd.role_check:
    name: plan_scope
  run_once: true

- name: Plan the authentication
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/plan/authentication.yml"
