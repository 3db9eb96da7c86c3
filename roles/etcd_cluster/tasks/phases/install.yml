---
# Provides what a member needs before it can be configured: accounts, directories, certificates and binaries.
# First, so that a wrong version or mirror changes nothing.
- name: Download the release
  ansible.builtin.include_tasks: download/release.yml
  when:
    - etcd_cluster__group.lacks_binaries and not ansible_check_mode
    - lookup('quorum.etcd.role_value', 'releases') | length > 0

- name: Finish an interrupted installation
  ansible.builtin.include_tasks: install/resume.yml
  when: etcd_cluster__pending.resume_installation

- name: Protect the CA keys
  ansible.builtin.include_tasks: ca/protect.yml
  when: etcd_cluster__pending.protect_ca
  run_once: true

- name: Create the account and the directories
  quorum.etcd.etcd_host_files:
    account:
      user: "{{ etcd_cluster__options.system_user }}"
      group: "{{ etcd_cluster__options.system_group }}"
      home: "{{ etcd_cluster__options.data_dir | dirname }}"
    directories: "{{ etcd_cluster__desired.directories if etcd_cluster__pending.create_directories else [] }}"
    files: "{{ [etcd_cluster__desired.unfinished_marker] if etcd_cluster__pending.create_directories else [] }}"
  when: etcd_cluster__pending.create_account or etcd_cluster__pending.create_directories

- name: Create the private CAs
  ansible.builtin.include_tasks: ca/create.yml
  vars:
    etcd_cluster__new_ca_dir: "{{ etcd_cluster__options.ca_dir }}"
  when: etcd_cluster__pending.create_ca

- name: Issue the certificates
  ansible.builtin.include_tasks: tls/issue.yml
  when: etcd_cluster__pending.issue_certificates

- name: Install the missing binaries
  ansible.builtin.include_tasks: install/binaries.yml
  when: etcd_cluster__group.lacks_binaries and not ansible_check_mode
