---
# Frees database space, disarms alarms and defragments the members. See docs/guides/maintain.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Maintain the etcd databases
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Maintain
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: maintain
