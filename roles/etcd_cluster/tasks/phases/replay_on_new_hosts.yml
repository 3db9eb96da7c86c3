---
# The plan needs the result of the replay, which needs an etcd binary. The increments are already verified.
- name: Download and verify the archives on the controller, if needed
  quorum.etcd.role_step: {name: install.download}
  register: etcd_cluster__downloads
  run_once: true

- name: Install the account and the binaries, if needed
  quorum.etcd.role_step: {name: install.host, options: {with_directories: false}}
  register: etcd_cluster__observed

- name: Replay any increments on a copy of the snapshot
  quorum.etcd.role_step: {name: replay.apply}
  register: etcd_cluster__snapshot
  run_once: true
