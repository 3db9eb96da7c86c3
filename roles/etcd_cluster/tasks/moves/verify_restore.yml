---
# The unit deletes the copy when it starts etcd, but an interrupted run may have started this member already.
- name: Remove the snapshot copy
  ansible.builtin.file:
    path: "{{ etcd_cluster__desired.snapshot_copy }}"
    state: absent
  when: etcd_cluster__staged_data.was_in_place

- name: Read the data directory
  quorum.etcd.etcd_data_dir_info:
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wal_dir: "{{ etcd_cluster__desired.custom_wal_dir or omit }}"
  register: etcd_cluster__data_dir

- name: Verify the restored data
  quorum.etcd.role_check:
    name: restored_data
