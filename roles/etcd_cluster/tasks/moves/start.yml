---
- name: Start etcd and wait until it listens
  quorum.etcd.role_step: {name: members.start}
  register: etcd_cluster__started

- name: Wait until the started members are reachable and healthy
  quorum.etcd.role_step: {name: members.await_started}
