---
# Deploys and maintains one etcd cluster on the hosts of the group. See docs/guides/deploy.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Deploy and maintain one etcd cluster on the hosts of the group
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  roles:
    - role: quorum.etcd.etcd_cluster
