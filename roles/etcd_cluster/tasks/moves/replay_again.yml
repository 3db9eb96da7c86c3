---
# Adds the writes that the members have accepted between the replay to `end` and their stop.
- name: Read the WAL of the stopped member
  quorum.etcd.role_step: {name: replay.read_logs}
  register: etcd_cluster__logs

- name: Replay the WAL again, if it has more entries
  quorum.etcd.role_step: {name: replay.apply_again}
  register: etcd_cluster__snapshot
  run_once: true

- name: Fetch the final snapshot for the other hosts, if needed
  quorum.etcd.role_step: {name: snapshot_files.fetch}
  register: etcd_cluster__snapshot
  run_once: true

- name: Stage the final snapshot, if it is another one
  quorum.etcd.role_step: {name: restore.stage_again}
  register: etcd_cluster__staged_data

- name: Record the final revision
  quorum.etcd.role_step: {name: restore.record_revision}
