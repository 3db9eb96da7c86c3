---
- name: Take the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/take.yml"

- name: Examine the hosts
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/examine.yml"
