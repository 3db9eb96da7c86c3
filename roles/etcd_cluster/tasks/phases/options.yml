---
# Parses the role's variables, reports all their problems at once, and derives the desired state of the host.
- name: Check the version of ansible-core
  ansible.builtin.import_tasks: >-
    {{ role_path }}/tasks/phases/{{ 'too_old' if ansible_version.full is version('2.14', '<') else 'none' }}.yml

- name: Check the options
  quorum.etcd.role_options:
    entry_point: "{{ etcd_cluster__entry_point }}"
    overrides: "{{ etcd_cluster__overrides | default({}) }}"
    unreachable: "{{ etcd_cluster__unreachable | default([]) }}"
  register: etcd_cluster__options
  any_errors_fatal: true

- name: Check the options of the hosts outside the limit
  ansible.builtin.import_tasks: >-
    {{ role_path }}/tasks/{{ 'limit/options' if ansible_limit is defined else 'phases/none' }}.yml

- name: Check the controller and its connections
  quorum.etcd.role_step: {name: controller.check}
  register: etcd_cluster__controller
  run_once: true
  any_errors_fatal: true

- name: Check the condition of a user's play
  ansible.builtin.import_tasks: >-
    {{ role_path }}/tasks/{{ 'phases/none' if etcd_cluster__play_group is defined else 'phases/condition' }}.yml
