---
# dpkg needs the disk space.
- name: Remove what was unpacked
  ansible.builtin.file:
    path: "{{ etcd_cluster__unpacked_dir }}"
    state: absent

- name: Install the packages of the release
  environment:
    APT_CONFIG: "{{ etcd_cluster__apt_config }}"
  block:
    - name: Install the packages of the release
      ansible.builtin.import_tasks: install/from_package.yml

- name: Check the release of the packages
  ansible.builtin.import_tasks: install/check_release.yml

- name: Remove what was staged
  ansible.builtin.import_tasks: install/remove_staged.yml
