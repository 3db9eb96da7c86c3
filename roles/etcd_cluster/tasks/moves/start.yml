---
- name: Start etcd and wait until it listens
  quorum.etcd.role_step: {name: members.start}
  register: etcd_cluster__started

- name: Check that another host reaches etcd
  quorum.etcd.role_step: {name: members.check_reachable}
  delegate_to: "{{ lookup('quorum.etcd.role_value', 'other_host') }}"

- name: Wait until the started members are healthy
  quorum.etcd.role_step: {name: members.await_started}
