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

    - name: Provide the binary of a static pod
      ansible.builtin.include_tasks: foreign/copy_binary.yml
      when:
        - etcd_cluster__desired.image | length > 0 and etcd_cluster__desired.backup.rehearse_with | length > 0
        - etcd_cluster__observed.host is defined

    - name: Take a backup
      ansible.builtin.import_tasks: backup/take.yml

    - name: Check the backup schedule
      quorum.etcd.member_preflight:
        calendar: "{{ etcd_cluster__options.backup_schedule }}"
      when: etcd_cluster__backup_schedule == 'schedule'

    - name: Update the backup schedule of another tool's cluster
      ansible.builtin.include_tasks: backup/{{ etcd_cluster__backup_schedule }}.yml
      when: etcd_cluster__backup_schedule | length > 0

- name: Report the result
  ansible.builtin.import_tasks: phases/summary.yml
