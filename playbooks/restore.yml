---
# Creates a new cluster from the snapshot `etcd_cluster_restore_from`. See docs/guides/backup-restore.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Restore the etcd cluster
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Restore
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: restore
