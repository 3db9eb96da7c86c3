---
- name: Read the final state of the cluster
  quorum.etcd.etcd_cluster_info:
    expires_within_days: 0
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  register: etcd_cluster__final
  failed_when: false
  run_once: true
  delegate_to: "{{ etcd_cluster__query_host }}"
  when: lookup('quorum.etcd.role_value', 'needs_final_state')

- name: Show the summary
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/summary/show.yml"
