---
# Plans for the whole group and prints the plan. Changes nothing.
- name: Plan the cluster
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/plan/cluster.yml"

- name: Check the plan
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/plan/check.yml"
