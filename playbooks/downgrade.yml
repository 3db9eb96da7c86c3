---
# Downgrades the members to the release `etcd_cluster_downgrade_to`, one at a time, the leader last. With
# `etcd_cluster_downgrade_cancel` it cancels the downgrade that is on. See docs/guides/downgrade.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Downgrade the etcd members of the group one at a time
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Downgrade
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: downgrade
