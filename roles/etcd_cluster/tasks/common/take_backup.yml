---
# A snapshot of the running cluster, on the controller, where no host can lose it. In check mode it is only said.
- name: Back up the cluster to the controller
  quorum.etcd.etcd_backup:
    dest: "{{ etcd_cluster__options.backup_dir }}"
    keep: "{{ 1000000 if etcd_cluster__keeps_all_backups | default(false) else etcd_cluster__options.backup_keep }}"
    keep_days: >-
      {{ omit if etcd_cluster__keeps_all_backups | default(false) else etcd_cluster__options.backup_keep_days or omit }}
  register: etcd_cluster__backed_up
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  diff: true

- name: Record where the backup is
  ansible.builtin.set_fact:
    etcd_cluster__backup: "{{ etcd_cluster__backed_up.snapshot }}"
  when: not ansible_check_mode
