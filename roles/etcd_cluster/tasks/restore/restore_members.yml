---
# Makes one new cluster of all hosts of the group from a snapshot: etcd_cluster__snapshot_file, a path on the
# controller. The hosts were gathered, and have etcd and its settings. No etcd is stopped before all hosts have the new
# data beside the old. A run that was killed is finished by the next one with the same snapshot.
- name: Renew the lease before the restore
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Restore the members
  module_defaults:
    quorum.etcd.etcd_snapshot_restore:
      snapshot: "{{ etcd_cluster__copied_snapshot }}"
      data_dir: "{{ etcd_cluster__options.data_dir }}"
      wal_dir: "{{ etcd_cluster__log_dir if etcd_cluster__options.wal_dir else omit }}"
      name: "{{ etcd_cluster__options.member_name }}"
      initial_cluster: >-
        {{ dict(etcd_cluster__found_hosts | map(attribute='name')
                | zip(etcd_cluster__found_hosts | map(attribute='peer_urls'))) }}
      initial_cluster_token: "{{ etcd_cluster__restore_token }}"
      release: "{{ etcd_cluster__found.version or (etcd_cluster__installed | default({'version': omit})).version }}"
      replace: true
      max_size: "{{ etcd_cluster__options.restore_max_size }}"
      skip_hash_check: "{{ etcd_cluster__options.restore_skip_hash_check }}"
  block:
    # A run that goes on where another one was killed needs no room for it again.
    - name: Find the copy that a killed run has left
      ansible.builtin.stat:
        path: "{{ etcd_cluster__copied_snapshot }}"
        get_checksum: false
      register: etcd_cluster__old_copy

    # Members that run write to the same disk. The copy and the data made of it are on it together for a while.
    - name: Find out how much room the data directory has
      ansible.builtin.command:
        argv: [df, --block-size=1, --output=avail, "{{ etcd_cluster__options.data_dir }}"]
      register: etcd_cluster__data_room
      changed_when: false
      when: etcd_cluster__old_copy.stat.size | default(0) != etcd_cluster__restored_snapshot.size

    - name: Stop if there is too little room
      ansible.builtin.fail:
        msg: >-
          {{ etcd_cluster__options.data_dir }} on {{ inventory_hostname }} has too little room: the snapshot
          and the new data
          need {{ etcd_cluster__needed_room | int | human_readable }}, and
          {{ etcd_cluster__data_room.stdout_lines | last | int | human_readable }} are free there.
      when:
        - etcd_cluster__data_room is not skipped
        - etcd_cluster__data_room.stdout_lines | last | int < etcd_cluster__needed_room | int
      vars:
        # An earlier run from an archive may have staged the data already. The module checks the space that it needs.
        etcd_cluster__needed_room: >-
          {{ (1 if etcd_cluster__old_copy.stat.exists else 2) * etcd_cluster__restored_snapshot.size + 128000000 }}

    - name: Copy the snapshot to the host
      ansible.builtin.copy:
        src: "{{ etcd_cluster__snapshot_file }}"
        dest: "{{ etcd_cluster__copied_snapshot }}"
        owner: root
        group: root
        mode: "0600"
      diff: false

    - name: Rehearse the restore, and stage the new data
      quorum.etcd.etcd_snapshot_restore:
        state: staged
        rehearse_with: "{{ etcd_cluster__program }}"
      register: etcd_cluster__staged_data

    - name: Renew the lease before etcd is stopped
      ansible.builtin.import_tasks: common/renew_lease.yml

    # From here on the old cluster is gone. What is left to do to its data is to rename directories.
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: "{{ etcd_cluster__options.service }}"
        state: stopped
      when: etcd_cluster__found.service.known and not etcd_cluster__staged_data.was_in_place

    # Deleted by the unit when the member is ready. Until then a run that was killed may be finished by a restore, and
    # afterwards a host without data has lost what it acknowledged.
    - name: Record that the member has never been ready
      quorum.etcd.etcd_host_files:
        files: ["{{ etcd_cluster__unfinished }}"]
      when: not etcd_cluster__staged_data.was_in_place

    - name: Put the new data in their place, and keep the old under another name
      quorum.etcd.etcd_snapshot_restore:
        state: restored
      register: etcd_cluster__restored

- name: Start all members
  ansible.builtin.import_tasks: common/start_all.yml

# The unit deletes the copy when it starts etcd, and this one may have run already.
- name: Remove the copy of the snapshot from a member that an earlier run has restored
  ansible.builtin.file:
    path: "{{ etcd_cluster__copied_snapshot }}"
    state: absent
  when: etcd_cluster__staged_data.was_in_place

- name: Prove the new cluster
  ansible.builtin.import_tasks: restore/prove_members.yml
