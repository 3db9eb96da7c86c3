---
# Downgrades the members to `etcd_cluster_downgrade_to`, or cancels a downgrade. See docs/guides/downgrade.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Downgrade the etcd cluster
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Downgrade
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: downgrade
