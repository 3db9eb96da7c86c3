---
- name: Fetch the final snapshot for the other hosts, if needed
  quorum.etcd.role_step: {name: snapshot_files.fetch}
  register: etcd_cluster__snapshot
  run_once: true

- name: Stage the final snapshot
  quorum.etcd.role_step: {name: restore.stage_again}
  register: etcd_cluster__staged_data

- name: Record the final revision
  quorum.etcd.role_step: {name: restore.record_revision}
