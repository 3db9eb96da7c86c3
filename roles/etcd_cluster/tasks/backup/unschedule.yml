---
# The systemd_service module fails on a timer whose schedule systemd has rejected.
- name: Stop and disable the backup timer # noqa: command-instead-of-module
  ansible.builtin.command:
    argv: [systemctl, disable, "{{ '--now' if etcd_cluster__observed.backups.active else '--quiet' }}",
           "{{ etcd_cluster__options.service }}-backup.timer"]
  register: etcd_cluster__unscheduled
  changed_when: true

# Existing backups are kept. The timer is removed last, because it shows the next run that work remains.
- name: Remove the scheduled backup
  ansible.builtin.file:
    path: "{{ etcd_cluster__desired[etcd_cluster__item] }}"
    state: absent
  loop: [backup_config_file, backup_program_file, backup_unit_file, backup_timer_file]
  loop_control:
    loop_var: etcd_cluster__item
