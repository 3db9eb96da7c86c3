---
# Replaces the member `etcd_cluster_member` with a new host, or rebuilds it. See docs/guides/members.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Replace an etcd member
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
