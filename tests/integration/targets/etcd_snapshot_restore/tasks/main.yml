---
- name: Take a snapshot
  quorum.etcd.etcd_snapshot:
    endpoints: "{{ setup_etcd_cluster.connection.endpoints }}"
    dest: "{{ output_dir }}/cluster.db"

- name: A member of a new cluster
  module_defaults:
    quorum.etcd.etcd_snapshot_restore:
      snapshot: "{{ output_dir }}/cluster.db"
      data_dir: "{{ output_dir }}/n1"
      name: n1
      initial_cluster: {n1: [http://127.0.0.1:12380]}
  block:
    - name: Restore it in check mode
      quorum.etcd.etcd_snapshot_restore:
      check_mode: true
      register: planned

    - name: Look for its data
      quorum.etcd.etcd_data_dir_info:
        data_dir: "{{ output_dir }}/n1"
      register: found

    - name: Restore it
      quorum.etcd.etcd_snapshot_restore:
      register: restored

    - name: Restore it again
      quorum.etcd.etcd_snapshot_restore:
      register: again

    - name: Only the first real run has changed something
      ansible.builtin.assert:
        that:
          - planned is changed and found.directory.cluster_id is none
          - restored is changed and restored.cluster_id == planned.cluster_id
          - again is not changed and again.was_in_place

    - name: Make it a member of another cluster
      quorum.etcd.etcd_snapshot_restore:
        initial_cluster_token: another
      register: refused
      failed_when: refused.refusal.code != 'stale_data'

    - name: Compress the snapshot
      ansible.builtin.command:
        argv: [gzip, --keep, "{{ output_dir }}/cluster.db"]
        creates: "{{ output_dir }}/cluster.db.gz"

    - name: Restore the archive with etcd's form of initial_cluster
      quorum.etcd.etcd_snapshot_restore:
        snapshot: "{{ output_dir }}/cluster.db.gz"
        max_size: 1GiB
        initial_cluster: n1=http://127.0.0.1:12380
      register: unpacked
      failed_when: not unpacked.was_in_place
