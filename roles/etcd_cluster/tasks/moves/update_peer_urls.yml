---
- name: Update the peer URLs of {{ etcd_cluster__move.name }}
  quorum.etcd.role_step: {name: members.update_peer_urls}
  register: etcd_cluster__update
  run_once: true

- name: Wait for the return of {{ etcd_cluster__move.name }}
  quorum.etcd.role_step: {name: members.commit_peer_urls}
