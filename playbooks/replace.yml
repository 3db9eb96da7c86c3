---
# Replaces the member `etcd_cluster_member`, by a new host of the group or by itself without its data. See
# docs/guides/members.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Replace a member of the etcd cluster of the group
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Replace
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: replace
