---
# The playbook `restore_keys`. It includes no task that stops a member or replaces its data.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: restore_keys

- name: Restore the keys
  ansible.builtin.import_tasks: restore/keys.yml

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
