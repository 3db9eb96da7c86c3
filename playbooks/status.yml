---
# Shows the members with their roles, versions, database sizes and problems. See docs/guides/monitoring.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Show the etcd cluster status
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Show the members
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: status
