---
- name: Check the plan against the hosts' certificates
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/review.yml"

- name: Stage and test the changed files, if any
  quorum.etcd.role_step: {name: change.stage}
  register: etcd_cluster__change
