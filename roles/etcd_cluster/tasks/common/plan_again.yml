---
- name: Gather the etcd state of the host
  ansible.builtin.include_tasks: common/gather.yml

- name: Plan the rest
  ansible.builtin.include_tasks: common/plan_cluster.yml
  vars:
    etcd_cluster__due_certificates: []

- name: Stop if the members still do not answer
  ansible.builtin.fail:
    msg: >-
      The members were started
      and do not answer yet. Look at their logs (journalctl --unit {{ etcd_cluster__options.service }}),
      then run this again.
  when: not etcd_cluster__plan.complete

- name: Check that the rest is a replacement
  ansible.builtin.include_tasks: common/require_replacement.yml
  when: etcd_cluster__is_replacement | default(false)

- name: Plan authentication
  ansible.builtin.include_tasks: common/plan_authentication.yml

- name: Make the remaining moves
  ansible.builtin.include_tasks: common/make_moves.yml
  when: etcd_cluster__plan.plan | length > 0
