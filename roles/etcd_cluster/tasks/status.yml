---
# The playbook `status`: a table of the members. It works with unreachable hosts and without quorum.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: status

- name: Inspect the reachable hosts
  ansible.builtin.import_tasks: phases/examine_reachable.yml

- name: Show the members
  quorum.etcd.role_step: {name: diagnosis.status}
  register: etcd_cluster_diagnosis
  run_once: true
