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
  when: etcd_cluster__observed.version is none and etcd_cluster__options.install_from == 'archive'
  block:
    - name: Download and unpack the archive
      ansible.builtin.include_tasks: download/archive.yml

    - name: Install the binaries
      quorum.etcd.etcd_host_files:
        renames: "{{ lookup('quorum.etcd.role_value', 'unpacked_binaries') }}"

    - name: Remove the staging directory
      ansible.builtin.file:
        path: "{{ etcd_cluster__desired.staging_dir }}"
        state: absent
      register: etcd_cluster__unpacked

# The version is known only now. A refusal still comes before any membership change.
- name: Inspect the hosts again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect.yml"

- name: Check the settings against the installed version
  quorum.etcd.role_check:
    name: host_preflight

- name: Read the WALs that a newer member must replay
  ansible.builtin.include_tasks: host/inspect.yml
  when: etcd_cluster__group.needs_raft_files and etcd_cluster__observed.host.raft_files is none

- name: Plan again with the installed version
  ansible.builtin.include_tasks: phases/plan.yml
  vars:
    etcd_cluster__show_plan: false
  when: etcd_cluster__pending.plan_after_installation
