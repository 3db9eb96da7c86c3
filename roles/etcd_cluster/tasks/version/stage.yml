---
# Does everything that can fail before the first member is restarted, on all hosts in parallel.
- name: Finish an interrupted installation
  ansible.builtin.include_tasks: install/resume.yml
  when: etcd_cluster__pending.resume_installation

- name: Check the installed version
  ansible.builtin.include_tasks: version/check_binary.yml
  vars:
    etcd_cluster__binary: "{{ etcd_cluster__desired.binary }}"
  when: etcd_cluster__pending.change_version and etcd_cluster__options.install_from == 'present'

- name: Download the release
  ansible.builtin.include_tasks: download/release.yml
  when: etcd_cluster__pending.download and etcd_cluster__desired.uses_mirror

- name: Unpack the new version
  ansible.builtin.include_tasks: download/{{ etcd_cluster__options.install_from }}.yml
  when: etcd_cluster__pending.download

- name: Install the packages of binaries that are already in place
  ansible.builtin.include_tasks: install/package.yml
  when: etcd_cluster__pending.resume_packages

- name: Stage the binaries and their settings
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/stage.yml"
  when: etcd_cluster__pending.change_version and not ansible_check_mode

- name: Renew the lease
  ansible.builtin.include_tasks: lease/renew.yml
  when: etcd_cluster__pending.moves

- name: Back up the cluster before the change
  ansible.builtin.include_tasks: backup/take.yml
  when: etcd_cluster__options.backup_before_change and etcd_cluster__plan.plan | length > 0
