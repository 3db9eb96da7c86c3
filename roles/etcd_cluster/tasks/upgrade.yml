---
# The playbook `upgrade`: one member at a time, the leader last, each only while the others have quorum.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: upgrade

- name: Upgrade the members
  ansible.builtin.import_tasks: phases/change_version.yml

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
