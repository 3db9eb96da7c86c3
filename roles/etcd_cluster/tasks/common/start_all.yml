---
- name: Start all members
  ansible.builtin.import_tasks: change/start.yml

- name: Wait until all members are healthy
  quorum.etcd.etcd_gate:
    state: running
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
