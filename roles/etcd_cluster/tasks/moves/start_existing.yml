---
- name: Renew the lease before the move
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Start the members
  ansible.builtin.systemd_service:
    name: "{{ etcd_cluster__options.service }}"
    state: started
    no_block: true
  when: etcd_cluster__options.member_name in etcd_cluster__plan.start

- name: Wait until etcd listens
  ansible.builtin.include_tasks: common/wait_until_listening.yml
  vars:
    etcd_cluster__peer_url: "{{ etcd_cluster__options.listen_peer_urls | first }}"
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
