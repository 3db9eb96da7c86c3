---
# A snapshot of the running cluster, on the controller, where no host can lose it. In check mode it is only said.
- name: Back up the cluster to the controller
  quorum.etcd.etcd_backup:
    dest: "{{ etcd_cluster__options.backup_dir }}"
    keep: "{{ 1000000 if etcd_cluster__keeps_all_backups | default(false) else etcd_cluster__options.backup_keep }}"
    keep_days: >-
      {{ omit if etcd_cluster__keeps_all_backups | default(false) else etcd_cluster__options.backup_keep_days or omit }}
    stall_timeout: "{{ etcd_cluster__options.stall_timeout }}"
    src: "{{ etcd_cluster__existing_backup | default('') or omit }}"
    max_size: "{{ etcd_cluster__options.restore_max_size }}"
    skip_hash_check: "{{ etcd_cluster__options.restore_skip_hash_check }}"
    rehearse_with: >-
      {{ etcd_cluster__program if etcd_cluster__options.backup_rehearse or etcd_cluster__existing_backup | default('')
         else omit }}
    offsite_command: "{{ etcd_cluster__options.backup_offsite_command }}"
    offsite_timeout: "{{ etcd_cluster__options.backup_offsite_timeout }}"
  register: etcd_cluster__backed_up
  # A restore continues once the old data is saved. `check` reports a failed rehearsal or off-site copy.
  failed_when:
    - etcd_cluster__backed_up is failed
    - not (etcd_cluster__keeps_all_backups | default(false) and etcd_cluster__backed_up.snapshot is defined)
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  diff: true

- name: Record where the backup is
  ansible.builtin.set_fact:
    etcd_cluster__backup: "{{ etcd_cluster__backed_up.snapshot }}"
  when: not ansible_check_mode
