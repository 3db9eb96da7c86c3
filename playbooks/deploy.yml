---
# Deploys an etcd cluster, or updates it to match the inventory. See docs/guides/deploy.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Deploy the etcd cluster
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  roles:
    - role: quorum.etcd.etcd_cluster
