---
- name: Remove the unpacked files to free disk space
  ansible.builtin.file:
    path: "{{ etcd_cluster__desired.unpacked_dir }}"
    state: absent

- name: Install the downloaded packages
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/install/package.yml"
  environment:
    APT_CONFIG: "{{ etcd_cluster__desired.apt_config }}"

- name: Check the installed version
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/version/check_binary.yml"
  vars:
    etcd_cluster__binary: "{{ etcd_cluster__desired.binary }}"

- name: Remove the staging directory
  ansible.builtin.file:
    path: "{{ etcd_cluster__desired.staging_dir }}"
    state: absent
  register: etcd_cluster__unpacked
