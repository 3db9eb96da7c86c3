---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Wait until the learner has caught up, then promote {{ etcd_cluster__move.member.name }}
  quorum.etcd.etcd_member:
    name: "{{ etcd_cluster__move.member.name }}"
    peer_urls: "{{ etcd_cluster__move.member.peer_urls }}"
    state: promoted
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
    stall_timeout: "{{ etcd_cluster__options.stall_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
