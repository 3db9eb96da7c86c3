---
- name: Read what is left on the host
  quorum.etcd.etcd_data_dir_info:
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wal_dir: "{{ etcd_cluster__log_dir if etcd_cluster__options.wal_dir else omit }}"
  register: etcd_cluster__left

- name: Record it for the plan, and where it is
  ansible.builtin.set_fact:
    etcd_cluster__left_in:
      data_dir: "{{ etcd_cluster__options.data_dir }}"
      wal_dir: "{{ etcd_cluster__log_dir if etcd_cluster__options.wal_dir else '' }}"
      program: "{{ etcd_cluster__program }}"
    etcd_cluster__remains:
      name: "{{ etcd_cluster__options.member_name }}"
      running: "{{ etcd_cluster__found.host.running }}"
      state: "{{ etcd_cluster__found.host.data_dir.state }}"
      directory: "{{ etcd_cluster__left.directory }}"

- name: Plan the recovery
  quorum.etcd.etcd_recovery_plan:
    hosts: "{{ etcd_cluster__reached | map(attribute='etcd_cluster__remains') | list }}"
    unreachable: "{{ etcd_cluster__left_out }}"
    survivor: "{{ etcd_cluster__options.recover_from or omit }}"
    database_only: "{{ etcd_cluster__options.recover_database_only }}"
    accept: "{{ etcd_cluster__options.accept }}"
  register: etcd_cluster__recovery
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  diff: "{{ etcd_cluster__shows_plan | default(true) }}"
