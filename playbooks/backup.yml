---
# Saves a verified snapshot on the controller. See docs/guides/backup-restore.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Back up the etcd cluster
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Back up
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: backup
