---
# Enables TLS on a running cluster. See docs/guides/tls.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Migrate the etcd cluster to TLS
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Migrate
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: migrate_tls
