---
# The playbook `status`: a table of the members. It works with unreachable hosts, and without a quorum.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: status

- name: Show the members
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__only_shows: true
  block:
    - name: Gather the state of the reachable hosts
      ansible.builtin.import_tasks: common/gather_reachable.yml

    - name: Warn of a run in progress
      ansible.builtin.import_tasks: common/take_lease.yml

    - name: Query the cluster
      quorum.etcd.etcd_cluster_info:
        expires_within_days: 0
      register: etcd_cluster__status
      # Where nobody can log in, the endpoints tell what can be known.
      failed_when: etcd_cluster__status.members is not defined and etcd_cluster__status.endpoints is not defined
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"

    - name: Show the members
      quorum.etcd.show:
        text: >-
          {{ etcd_cluster__status
             | quorum.etcd.status_table(etcd_cluster__reached | map(attribute='etcd_cluster__found') | list,
                                        etcd_cluster__options.backup_dir | default('')) }}
      run_once: true
