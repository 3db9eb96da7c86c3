---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Update the peer URLs of {{ etcd_cluster__move.member.name }}
  quorum.etcd.etcd_member:
    member_id: "{{ '0x' ~ etcd_cluster__move.member.id }}"
    peer_urls: "{{ etcd_cluster__move.member.peer_urls }}"
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"

- name: Wait for the return of {{ etcd_cluster__move.member.name }}
  quorum.etcd.etcd_gate:
    state: running
    name: "{{ etcd_cluster__move.member.name }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  when: etcd_cluster__move.member.name in etcd_cluster__plan.restart + etcd_cluster__plan.start
