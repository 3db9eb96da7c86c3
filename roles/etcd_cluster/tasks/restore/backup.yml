---
# As phases/backup.yml, but the hosts that do not take the backup use the time.
- name: Record whether backups are encrypted, if that changes
  quorum.etcd.role_step: {name: protections.record_encryption}
  ignore_unreachable: true

- name: Back up the cluster to the controller, and copy the snapshot to any other hosts
  quorum.etcd.role_step: {name: restore.back_up_or_copy}
  register: etcd_cluster__backup_part

- name: Share the result of the backup
  ansible.builtin.set_fact:
    etcd_cluster__backup_run: "{{ hostvars[etcd_cluster__backup_part.backup_taker].etcd_cluster__backup_part }}"

- name: Record the backup
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/record_backup.yml"
