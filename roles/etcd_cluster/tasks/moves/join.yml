---
- name: Add {{ etcd_cluster__move.name }}
  quorum.etcd.role_step: {name: members.add}
  register: etcd_cluster__joining
  run_once: true

- name: Start etcd and wait until it listens
  quorum.etcd.role_step: {name: members.join}
  register: etcd_cluster__started

- name: Check that another host reaches etcd, if there is one
  quorum.etcd.role_step: {name: members.check_reachable}
  run_once: true
