---
# Everything that can fail before a member is touched: the new release is brought to all hosts side by side, and proven
# to be what was asked for. The room on the disk is proven by its use: what takes its place later is only renamed.
- name: Gather the package manager of the host
  ansible.builtin.import_tasks: install/gather_package_manager.yml

- name: Stage the new release
  ansible.builtin.include_tasks: install/stage_{{ etcd_cluster__options.install_from }}.yml
