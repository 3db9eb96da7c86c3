---
# Exits with code 2 if the cluster needs attention. Changes nothing. See docs/guides/monitoring.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Check the etcd cluster
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Check
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: check
