---
# Removes the member `etcd_cluster_member` and stops its etcd. See docs/guides/members.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Remove an etcd member
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Remove
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: remove
