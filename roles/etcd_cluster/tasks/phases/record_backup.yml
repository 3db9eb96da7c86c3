---
- name: Record the backup
  ansible.builtin.set_fact:
    etcd_cluster_backup_result: "{{ etcd_cluster__backup_run.snapshot }}"
  when: not etcd_cluster__desired.check_mode and etcd_cluster__backup_run.snapshot is defined
