---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Start the members that have data
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/start.yml"
  vars:
    # A member that is ready but does not respond may still vote, so several are never restarted together.
    etcd_cluster__restart_when: "{{ 'if_changed' if etcd_cluster__plan.start | length == 1 else 'unless_ready' }}"
  when: not etcd_cluster__desired.is_foreign and etcd_cluster__options.member_name in etcd_cluster__plan.start

- name: Start the members of another tool
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/foreign/start.yml"
  when: etcd_cluster__desired.is_foreign and etcd_cluster__options.member_name in etcd_cluster__plan.start

- name: Wait until the started members are healthy
  quorum.etcd.etcd_gate:
    state: started
    name: "{{ etcd_cluster__item }}"
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  loop: "{{ etcd_cluster__move.wait_for }}"
  loop_control:
    loop_var: etcd_cluster__item
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
