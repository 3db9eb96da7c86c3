---
# No member is stopped until all hosts have the new data beside the old.
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Find a snapshot copy from an interrupted run
  ansible.builtin.stat:
    path: "{{ etcd_cluster__desired.snapshot_copy }}"
    get_checksum: false
  register: etcd_cluster__stat

- name: Read the free disk space
  ansible.builtin.command:
    argv: [df, --block-size=1, --output=avail, "{{ etcd_cluster__options.data_dir }}"]
  register: etcd_cluster__df
  changed_when: false

- name: Check the disk space
  quorum.etcd.role_check:
    name: restore_space

- name: Copy the snapshot to the host
  quorum.etcd.host_copy:
    src: "{{ etcd_cluster__snapshot.snapshot.path }}"
    dest: "{{ etcd_cluster__desired.snapshot_copy }}"
    owner: root
    group: root
    mode: "0600"
  diff: false

- name: Rehearse the restore and stage the data
  quorum.etcd.etcd_snapshot_restore:
    state: staged
    rehearse_with: "{{ etcd_cluster__desired.binary }}"
  args: &restore
    snapshot: "{{ etcd_cluster__desired.snapshot_copy }}"
    data_dir: "{{ etcd_cluster__options.data_dir }}"
    wal_dir: "{{ etcd_cluster__desired.custom_wal_dir or omit }}"
    name: "{{ etcd_cluster__options.member_name }}"
    initial_cluster: "{{ etcd_cluster__group.members | items2dict(key_name='name', value_name='peer_urls') }}"
    initial_cluster_token: "{{ etcd_cluster__restore_token }}"
    release: "{{ etcd_cluster__observed.version or omit }}"
    replace: true
    max_size: "{{ etcd_cluster__options.restore_max_size }}"
    skip_hash_check: "{{ etcd_cluster__options.restore_skip_hash_check }}"
  register: etcd_cluster__staged_data

- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Stop the API servers
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/foreign/api_servers.yml"
  vars:
    etcd_cluster__api_server_state: stopped

- name: Stop the member
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/stop.yml"
  when: not etcd_cluster__staged_data.was_in_place

# The unit deletes the marker when the member is ready. Until then, another restore may finish an interrupted one.
- name: Record that the member has never been ready
  quorum.etcd.etcd_host_files:
    files: ["{{ etcd_cluster__desired.unfinished_marker }}"]
  when: not etcd_cluster__staged_data.was_in_place

- name: Activate the restored data and keep the old data
  quorum.etcd.etcd_snapshot_restore:
    state: restored
  args: *restore
  register: etcd_cluster__restored
