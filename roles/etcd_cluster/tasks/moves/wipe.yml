---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Wipe the stale data of {{ etcd_cluster__move.member.name }}
  ansible.builtin.include_tasks: common/wipe_data.yml
  when: etcd_cluster__options.member_name == etcd_cluster__move.member.name
