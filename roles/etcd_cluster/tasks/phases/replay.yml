---
# No member is stopped or changed.
- name: Read the WAL
  quorum.etcd.role_step: {name: replay.read_logs}
  register: etcd_cluster__logs

- name: Replay the WAL on a copy of the snapshot, if one continues it
  quorum.etcd.role_step: {name: replay.apply}
  register: etcd_cluster__snapshot
  run_once: true
