---
# The playbook `status`: a table of the members. It works with unreachable hosts and without quorum.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: status

- name: Show the cluster status
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Inspect the reachable hosts
      ansible.builtin.import_tasks: host/inspect_reachable.yml

    - name: Warn about a run in progress
      ansible.builtin.import_tasks: lease/take.yml

    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
        expires_within_days: 0
      register: etcd_cluster__status
      # If authentication is impossible, the result still describes the endpoints.
      failed_when: etcd_cluster__status.members is not defined and etcd_cluster__status.endpoints is not defined
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"

    - name: Show the members
      quorum.etcd.show:
        text: >-
          {{ lookup('quorum.etcd.role_value', 'cluster_status') | quorum.etcd.status_table(
               lookup('quorum.etcd.role_value', 'host_results'), etcd_cluster__options.backup_dir | default(''),
               lookup('quorum.etcd.role_value', 'data_findings')) }}
      run_once: true
