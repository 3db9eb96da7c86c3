---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

# Returns the initial cluster from the live member list. The plan has already checked the members' WALs.
- name: Add {{ etcd_cluster__move.name }}
  quorum.etcd.etcd_member:
    name: "{{ etcd_cluster__move.name }}"
    peer_urls: "{{ etcd_cluster__move.peer_urls }}"
    release: "{{ etcd_cluster__move.version or omit }}"
    accept: "{{ etcd_cluster__options.accept + ['raft_files_unread'] }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__joining
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"

- name: Write the join settings
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/first_start.yml"
  vars:
    etcd_cluster__first_start: "{{ etcd_cluster__joining.environment }}"
  when: inventory_hostname == etcd_cluster__move.host and not etcd_cluster__desired.is_foreign

# The next move waits until it has caught up.
- name: Start the new member
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/start.yml"
  vars:
    etcd_cluster__restart_when: always
  when: inventory_hostname == etcd_cluster__move.host and not etcd_cluster__desired.is_foreign

- name: Replace the data, and start the unit of another tool
  quorum.etcd.member_service:
    state: joined
    service: "{{ etcd_cluster__options.service }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wal_dir: "{{ etcd_cluster__desired.custom_wal_dir or omit }}"
    user: "{{ etcd_cluster__options.system_user }}"
    member_id: "{{ '0x' ~ etcd_cluster__joining.member.id }}"
    cluster_id: "{{ '0x' ~ etcd_cluster__joining.cluster_id }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  when: inventory_hostname == etcd_cluster__move.host and etcd_cluster__desired.is_foreign
