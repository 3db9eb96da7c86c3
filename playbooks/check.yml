---
# Fails, with exit code 2, if somebody has to act on the cluster or its certificates. Changes nothing. See
# docs/guides/monitoring.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Check the etcd cluster of the group
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Check
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: check
