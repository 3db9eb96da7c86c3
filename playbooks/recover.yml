---
# Makes a new cluster from what is left of one that has lost its quorum for good. The first run only proposes from whose
# data: `etcd_cluster_recover_from`. See docs/guides/disaster-recovery.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Recover the etcd cluster of the group
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Recover
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: recover
