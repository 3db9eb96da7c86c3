---
# The playbook `backup`: a snapshot of the cluster, on the controller. It works with unreachable hosts, and without a
# quorum.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: backup

- name: Back up the cluster
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  block:
    - name: Gather the state of the reachable hosts
      ansible.builtin.import_tasks: common/gather_reachable.yml

    - name: Take a backup
      ansible.builtin.import_tasks: common/take_backup.yml
      vars:
        etcd_cluster__existing_backup: "{{ etcd_cluster__options.rehearse_from }}"

    - name: Show where it is
      quorum.etcd.show:
        text: >-
          {{ (etcd_cluster__backup.path ~ ' is intact.' if etcd_cluster__options.rehearse_from
              else etcd_cluster__backup_text)
             ~ (' It restored in a rehearsal.' if etcd_cluster__backed_up.rehearsed else '') }}
      run_once: true
      when: not ansible_check_mode
