---
# The playbook `restore`: creates a new cluster from a snapshot, or copies keys from it into the running cluster.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: restore

- name: Include the tasks of a whole restore
  ansible.builtin.include_tasks: restore/cluster.yml
  when: etcd_cluster__desired.entry_point == 'restore'

- name: Include the tasks of a key restore
  ansible.builtin.include_tasks: restore/keys.yml
  when: etcd_cluster__desired.entry_point == 'restore_keys'

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
