---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Wait until the learner has caught up, then promote {{ etcd_cluster__move.name }}
  quorum.etcd.etcd_member:
    name: "{{ etcd_cluster__move.name }}"
    peer_urls: "{{ etcd_cluster__move.peer_urls }}"
    state: promoted
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
    stall_timeout: "{{ etcd_cluster__options.stall_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
