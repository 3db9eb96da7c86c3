---
# Runs on every host of the group if one of them lacks etcd.
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Report the missing binary
  ansible.builtin.fail:
    msg: >-
      There is no etcd at {{ etcd_cluster__desired.binary }}. Install it there, correct etcd_cluster_program_dir, or set
      etcd_cluster_install_from so that the role installs it.
  when: etcd_cluster__observed.version is none and etcd_cluster__options.install_from == 'present'

- name: Install etcd from packages
  ansible.builtin.include_tasks: install/package.yml
  when: etcd_cluster__observed.version is none and etcd_cluster__options.install_from == 'package'

- name: Install etcd from the archive
  quorum.etcd.member_binaries:
    archive: "{{ lookup('quorum.etcd.role_value', 'archive').path }}"
    checksum: "{{ lookup('quorum.etcd.role_value', 'archive').checksum }}"
    staging_dir: "{{ etcd_cluster__desired.staging_dir }}"
    version: "{{ etcd_cluster__desired.archive_version or omit }}"
    dest: "{{ etcd_cluster__options.program_dir }}"
  when: etcd_cluster__observed.version is none and etcd_cluster__options.install_from == 'archive'

# The version is known only now. A refusal still comes before any membership change.
- name: Inspect the hosts again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect.yml"

- name: Check the settings against the installed version
  quorum.etcd.role_check:
    name: host_preflight

- name: Read the WALs that a newer member must replay
  ansible.builtin.include_tasks: host/inspect.yml
  when: etcd_cluster__preparation.read_raft_files

- name: Plan again with the installed version
  ansible.builtin.include_tasks: phases/plan.yml
  vars:
    etcd_cluster__show_plan: false
  when: etcd_cluster__pending.plan_after_installation
