---
# Takes over a cluster that another tool runs under systemd. See docs/guides/adopt.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Adopt the etcd cluster
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Adopt
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: adopt
