---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Stop the member before its removal
  ansible.builtin.include_tasks: removal/stop.yml
  when: inventory_hostname == etcd_cluster__move.host and etcd_cluster__move.stops_first

- name: Remove {{ etcd_cluster__move.name or etcd_cluster__move.id }}
  quorum.etcd.etcd_member:
    member_id: "{{ '0x' ~ etcd_cluster__move.id }}"
    state: absent
    accept: "{{ etcd_cluster__options.accept }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
