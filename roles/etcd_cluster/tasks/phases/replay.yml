---
# No member is stopped or changed.
- name: Read the WAL and list the backups
  quorum.etcd.role_step: {name: replay.read_logs}
  register: etcd_cluster__logs

- name: Look for later writes, and replay them on a copy of the snapshot if requested
  quorum.etcd.role_step: {name: replay.apply}
  register: etcd_cluster__snapshot
  run_once: true

- name: Install etcd on new hosts, and replay the increments
  ansible.builtin.include_tasks: phases/replay_on_new_hosts.yml
  when: etcd_cluster__snapshot.bundle is defined
