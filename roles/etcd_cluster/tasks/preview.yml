---
# The deprecated name of the entry point `plan`. The check of the options prints the warning.
- name: Plan the etcd cluster of the group
  ansible.builtin.import_tasks: plan.yml
  vars:
    etcd_cluster__alias: preview
