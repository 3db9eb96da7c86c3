---
# The playbook `restore`: a new cluster from a snapshot, on the hosts of the group.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: restore

- name: Restore the cluster from a snapshot
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__due_certificates: "{{ (etcd_cluster__certificate_plan | default({})).due | default([]) }}"
    etcd_cluster__snapshot_file: "{{ etcd_cluster__verified_file.snapshot.path }}"
    etcd_cluster__restored_snapshot: "{{ etcd_cluster__verified_file.snapshot }}"
  block:
    - name: Take the lease, and gather the state of the hosts
      ansible.builtin.import_tasks: common/check_and_gather.yml

    - name: Verify the snapshot
      quorum.etcd.etcd_snapshot:
        dest: "{{ etcd_cluster__options.restore_from }}"
        state: verified
        max_size: "{{ etcd_cluster__options.restore_max_size }}"
        skip_hash_check: "{{ etcd_cluster__options.restore_skip_hash_check }}"
      register: etcd_cluster__verified_file
      run_once: true
      delegate_to: localhost
      become: false
      vars:
        ansible_python_interpreter: "{{ ansible_playbook_python }}"

    - name: Open the ports in the firewall
      ansible.builtin.include_tasks: install/open_firewall.yml
      when: etcd_cluster__options.manage_firewall

    - name: Plan
      ansible.builtin.import_tasks: common/plan_cluster.yml

    # Old backups stay: one of them may be the snapshot that is restored.
    - name: Take a backup of the cluster that is replaced
      ansible.builtin.include_tasks: common/take_backup.yml
      vars:
        etcd_cluster__keeps_all_backups: true
      when:
        - etcd_cluster__options.backup_before_change
        - etcd_cluster__plan.restore | length > 0
        - etcd_cluster__plan.quorum is not none
        - etcd_cluster__plan.quorum.healthy >= etcd_cluster__plan.quorum.size
        - not ansible_check_mode

    - name: Carry out the plan
      ansible.builtin.import_tasks: common/carry_out_plan.yml

    - name: Show what was restored
      quorum.etcd.show:
        text: >-
          {{ etcd_cluster__restore_text }}
          {{ etcd_cluster__backup_text }}
      run_once: true
      when: not ansible_check_mode
  always:
    - name: Release the lease of the cluster
      ansible.builtin.import_tasks: common/release_lease.yml
