---
# Recovers a cluster that has permanently lost quorum. See docs/guides/disaster-recovery.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Recover the etcd cluster
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Recover
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: recover
