---
- name: Record whether backups are encrypted, if that changes
  quorum.etcd.role_step: {name: protections.record_encryption}
  ignore_unreachable: true

- name: Back up the cluster to the controller
  quorum.etcd.role_step: {name: backup.take}
  register: etcd_cluster__backup_run
  run_once: true

- name: Record the backup
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/record_backup.yml"
