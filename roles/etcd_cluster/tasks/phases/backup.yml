---
- name: Record whether backups are encrypted, if that changes
  quorum.etcd.role_step: {name: protections.record_encryption}
  ignore_unreachable: true

- name: Back up the cluster to the controller
  quorum.etcd.role_step: {name: backup.take}
  register: etcd_cluster__backup_run
  run_once: true

# Both names are public.
- name: Record the backup
  ansible.builtin.set_fact:
    etcd_cluster_backup_result: "{{ etcd_cluster__backup_run.snapshot }}"
    etcd_cluster__backup: "{{ etcd_cluster__backup_run.snapshot }}"
  when: not etcd_cluster__desired.check_mode and etcd_cluster__backup_run.snapshot is defined
