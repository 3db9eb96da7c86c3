---
# The playbook `backup`: saves a snapshot on the controller. It works with unreachable hosts and without quorum.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: backup

- name: Back up the cluster
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Inspect the reachable hosts
      ansible.builtin.import_tasks: host/inspect_reachable.yml

    - name: Take a backup
      ansible.builtin.import_tasks: backup/take.yml

    - name: Show the summary
      quorum.etcd.show:
        text: "{{ lookup('quorum.etcd.role_value', 'summary') }}"
      run_once: true
      when: not ansible_check_mode
