---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

# Without a WAL, another tool's settings could bootstrap a cluster as soon as the member is removed.
- name: Prevent a start without data of {{ etcd_cluster__move.name }}
  quorum.etcd.member_service:
    state: fenced
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wal_dir: "{{ etcd_cluster__desired.custom_wal_dir or omit }}"
    user: "{{ etcd_cluster__options.system_user }}"
  when: inventory_hostname == etcd_cluster__move.host
