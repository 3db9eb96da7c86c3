---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Update the peer URLs of {{ etcd_cluster__move.member.name }}
  quorum.etcd.etcd_member:
    member_id: "{{ '0x' ~ etcd_cluster__move.member.id }}"
    peer_urls: "{{ etcd_cluster__move.member.peer_urls }}"
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  register: etcd_cluster__updated
  failed_when: >-
    etcd_cluster__updated is failed
    and not (etcd_cluster__updated.refusal.code | default('') == 'peer_url_unreachable'
             and etcd_cluster__move.member.name in etcd_cluster__plan.restart + etcd_cluster__plan.start)
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"

- name: Roll back if the new peer URLs cannot be reached
  quorum.etcd.member_change:
    state: rolled_back
    record: "{{ etcd_cluster__record }}"
    service: "{{ etcd_cluster__options.service }}"
    run_id: "{{ etcd_cluster__lease.holder.run_id }}"
    cause: "{{ etcd_cluster__updated.msg | trim('.') }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  when: etcd_cluster__updated.refusal is defined and etcd_cluster__options.member_name == etcd_cluster__move.member.name

- name: Wait for the return of {{ etcd_cluster__move.member.name }}
  quorum.etcd.etcd_gate:
    state: running
    name: "{{ etcd_cluster__move.member.name }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  when: etcd_cluster__move.member.name in etcd_cluster__plan.restart + etcd_cluster__plan.start

# The cluster has the new peer URLs, so the previous files no longer fit.
- name: Commit the change
  ansible.builtin.include_tasks: change/commit.yml
  when:
    - etcd_cluster__options.member_name == etcd_cluster__move.member.name
    - etcd_cluster__options.member_name in etcd_cluster__plan.restart + etcd_cluster__plan.start
