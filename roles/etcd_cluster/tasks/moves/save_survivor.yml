---
# Stops the old cluster, and replaces the trial snapshot of a recovery with the final one.
- name: Check the disk space, if a member still runs
  quorum.etcd.role_step: {name: recover.require_recovery_space}

- name: Stop the API servers, if any
  quorum.etcd.role_step: {name: restore.stop_api_servers}

- name: Stop etcd
  quorum.etcd.role_step: {name: recover.stop_and_read}
  register: etcd_cluster__data_dir

- name: Check that quorum is still lost
  quorum.etcd.role_step: {name: recover.plan_recovery, options: {after_stop: true}}
  register: etcd_cluster__recovery
  diff: false
  run_once: true

- name: Save the final snapshot of {{ etcd_cluster__recovery.survivor }}
  quorum.etcd.role_step: {name: recover.save_survivor}
  register: etcd_cluster__snapshot
  run_once: true
