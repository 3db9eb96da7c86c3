---
- name: Wait until the others keep quorum without this member
  quorum.etcd.etcd_gate:
    name: "{{ etcd_cluster__options.member_name }}"
    state: stoppable
    wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
  module_defaults:
    group/quorum.etcd.etcd: "{{ lookup('quorum.etcd.role_value', 'local_connection') }}"

- name: Stop the member
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/stop.yml"
