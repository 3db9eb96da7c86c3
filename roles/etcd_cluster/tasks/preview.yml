---
# The deprecated name of the entry point `plan`. The option check prints the warning.
- name: Plan the deployment
  ansible.builtin.import_tasks: plan.yml
  vars:
    etcd_cluster__alias: preview
