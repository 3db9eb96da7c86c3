---
- name: Back up the cluster to the controller
  quorum.etcd.etcd_backup:
    dest: "{{ etcd_cluster__options.backup_dir }}"
    keep: "{{ etcd_cluster__desired.backup.keep }}"
    keep_days: "{{ etcd_cluster__desired.backup.keep_days or omit }}"
    src: "{{ etcd_cluster__desired.backup.src or omit }}"
    rehearse_with: "{{ hostvars[etcd_cluster__query_host].etcd_cluster__options.desired.backup.rehearse_with or omit }}"
    stall_timeout: "{{ etcd_cluster__options.stall_timeout }}"
    max_size: "{{ etcd_cluster__options.restore_max_size }}"
    skip_hash_check: "{{ etcd_cluster__options.restore_skip_hash_check }}"
    offsite_command: "{{ etcd_cluster__options.backup_offsite_command }}"
    offsite_timeout: "{{ etcd_cluster__options.backup_offsite_timeout }}"
  register: etcd_cluster__backup_run
  # A restore continues once the old data is saved. `check` reports a failed rehearsal or off-site copy.
  failed_when:
    - etcd_cluster__backup_run is failed
    - not (etcd_cluster__desired.restores and etcd_cluster__backup_run.snapshot is defined)
  diff: true
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  vars:
    etcd_cluster__reads_failure: "{{ etcd_cluster__desired.restores }}"

# Both names are public.
- name: Record the backup
  ansible.builtin.set_fact:
    etcd_cluster_backup_result: "{{ etcd_cluster__backup_run.snapshot }}"
    etcd_cluster__backup: "{{ etcd_cluster__backup_run.snapshot }}"
  when: not ansible_check_mode
