---
# Ends a restore to `end` with the last write. The members are stopped, and still have their data.
- name: Read the WAL of the stopped member
  quorum.etcd.role_step: {name: replay.read_logs}
  register: etcd_cluster__logs

- name: Replay the WAL again, if it has more entries
  quorum.etcd.role_step: {name: replay.apply_again}
  register: etcd_cluster__snapshot
  run_once: true

- name: Replace the staged data
  ansible.builtin.include_tasks: restore/stage_again.yml
  when: etcd_cluster__snapshot.replay.replaces | length > 0
