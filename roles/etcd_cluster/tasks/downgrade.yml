---
# The playbook `downgrade`: etcd lowers its storage version, then one member at a time gets the older binary.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: downgrade

- name: Downgrade the members
  ansible.builtin.include_tasks: phases/change_version.yml
  when: not etcd_cluster__options.downgrade_cancel

# Works with unreachable hosts, because a missing member is the usual reason why a downgrade cannot finish.
- name: Cancel the downgrade
  ansible.builtin.include_tasks: phases/cancel_downgrade.yml
  when: etcd_cluster__options.downgrade_cancel

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
