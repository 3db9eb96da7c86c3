---
- name: Gather the package manager of the host
  ansible.builtin.import_tasks: install/gather_package_manager.yml

- name: Install etcd
  ansible.builtin.include_tasks: install/from_{{ etcd_cluster__options.install_from }}.yml
