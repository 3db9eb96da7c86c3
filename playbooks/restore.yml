---
# Restores the cluster from the snapshot `etcd_cluster_restore_from`. See docs/guides/restore.md.
- name: Restore the etcd cluster
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Restore
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: restore
        rolespec_validate: false
