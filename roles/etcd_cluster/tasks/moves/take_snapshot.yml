---
# etcd 3.6 and 3.7 panic on some WAL entries of their predecessors, but replay only those after the last Raft snapshot.
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

# The unit deletes this file when the member is ready, so the setting applies to one start, even if the run is killed.
- name: Lower the snapshot count for the next start
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/first_start.yml"
  vars:
    etcd_cluster__first_start: {ETCD_SNAPSHOT_COUNT: "{{ etcd_cluster__move.snapshot.snapshot_count }}"}
  when: inventory_hostname == etcd_cluster__move.host

- name: Restart the member
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/moves/restart.yml"

- name: Verify the Raft snapshot
  when: inventory_hostname == etcd_cluster__move.host
  block:
    - name: Wait for the snapshot of {{ etcd_cluster__move.name }}
      quorum.etcd.etcd_host_info:
        name: "{{ etcd_cluster__options.member_name }}"
        peer_urls: "{{ etcd_cluster__options.peer_urls }}"
        data_dir: "{{ etcd_cluster__options.data_dir }}"
        wal_dir: "{{ etcd_cluster__desired.custom_wal_dir or omit }}"
        raft_files: true
      register: etcd_cluster__result
      until: etcd_cluster__result.host.raft_files.snapshot_index >= etcd_cluster__move.snapshot.entry
      retries: 30
      delay: 1
  rescue:
    - name: Report the missing snapshot
      ansible.builtin.fail:
        msg: >-
          {{ etcd_cluster__move.name }} was restarted but took no snapshot that covers WAL entry
          {{ etcd_cluster__move.snapshot.entry }}, which etcd {{ etcd_cluster__desired.version }} cannot replay.
          No member was upgraded. Check journalctl --unit {{ etcd_cluster__options.service }}, and run the playbook
          again.
