---
# The backups stay. The file of the timer goes last, since it tells the next run that there is something left to do.
# The module systemd_service fails on a timer whose schedule systemd has rejected.
- name: Stop and disable the timer of the backups # noqa: command-instead-of-module
  ansible.builtin.command:
    argv: [systemctl, disable, "{{ '--now' if etcd_cluster__found.backups.active else '--quiet' }}",
           "{{ etcd_cluster__backup_service }}.timer"]
  changed_when: true

- name: Remove what takes backups on the host
  ansible.builtin.file:
    path: "{{ etcd_cluster__one }}"
    state: absent
  loop: >-
    {{ [etcd_cluster__backup_settings_file] + etcd_cluster__backup_files | map(attribute='path') | list }}
  loop_control:
    loop_var: etcd_cluster__one
