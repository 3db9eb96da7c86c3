---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Start the members
  ansible.builtin.include_tasks: change/start.yml
  vars:
    # A member that is ready but does not answer may still vote, so several are never restarted together.
    etcd_cluster__restart_when: "{{ 'if_changed' if etcd_cluster__plan.start | length == 1 else 'unless_ready' }}"
    etcd_cluster__registered_peer_urls: "{{ etcd_cluster__own_member.peer_urls }}"
  when: etcd_cluster__options.member_name in etcd_cluster__plan.start

# A learner that is promoted next, and a member that listens elsewhere now, are waited for in these moves.
- name: Wait until they are healthy
  quorum.etcd.etcd_gate:
    state: started
    name: "{{ etcd_cluster__one }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  loop: "{{ etcd_cluster__plan.start | difference(etcd_cluster__plan.sequence | map(attribute='member.name')) }}"
  loop_control:
    loop_var: etcd_cluster__one
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
