---
- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Write the bootstrap settings
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/first_start.yml"
  vars:
    etcd_cluster__first_start:
      ETCD_INITIAL_CLUSTER: "{{ etcd_cluster__plan.initial_cluster }}"
      ETCD_INITIAL_CLUSTER_STATE: new
      ETCD_INITIAL_CLUSTER_TOKEN: "{{ etcd_cluster__options.name }}"
  when: etcd_cluster__move.action | default('') == 'bootstrap'

- name: Start all members
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/start.yml"
  vars:
    etcd_cluster__restart_when: unless_ready
  when: not etcd_cluster__desired.is_foreign

- name: Start the members of another tool
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/foreign/start.yml"
  when: etcd_cluster__desired.is_foreign

- name: Wait until all members are healthy
  quorum.etcd.etcd_gate:
    state: running
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
