---
# The playbook `downgrade`: goes down to the older release, or cancels. Two files, since a task that is skipped still
# reads which host it is delegated to, and overwrites what it would register.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: downgrade

- name: Cancel the downgrade
  ansible.builtin.include_tasks: common/cancel_downgrade.yml
  when: etcd_cluster__options.downgrade_cancel

- name: Downgrade the members one at a time
  ansible.builtin.include_tasks: common/downgrade_members.yml
  when: not etcd_cluster__options.downgrade_cancel
