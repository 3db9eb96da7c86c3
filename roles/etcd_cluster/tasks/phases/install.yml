---
# Provides what a member needs before it can be configured: accounts, directories, certificates and binaries.
- name: Finish an interrupted installation
  ansible.builtin.include_tasks: install/resume.yml
  when: etcd_cluster__pending.resume_installation

- name: Protect the CA keys
  ansible.builtin.include_tasks: ca/protect.yml
  when: etcd_cluster__pending.protect_ca
  run_once: true

# Existing accounts are left unchanged, because they may be in use.
- name: Create the system group
  ansible.builtin.group:
    name: "{{ etcd_cluster__options.system_group }}"
    system: true
  when: etcd_cluster__pending.create_group

- name: Create the system user
  ansible.builtin.user:
    name: "{{ etcd_cluster__options.system_user }}"
    group: "{{ etcd_cluster__options.system_group }}"
    system: true
    home: "{{ etcd_cluster__options.data_dir | dirname }}"
    create_home: false
    shell: /usr/sbin/nologin
  when: etcd_cluster__pending.create_user

- name: Create the directories
  quorum.etcd.etcd_host_files:
    directories: "{{ etcd_cluster__desired.directories }}"
    files: ["{{ etcd_cluster__desired.unfinished_marker }}"]
  when: etcd_cluster__pending.create_directories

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
