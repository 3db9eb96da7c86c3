---
# The playbook `upgrade`: one member at a time, the leader last, each only while the others have a quorum.
- name: Check the options
  ansible.builtin.import_tasks: common/check_options.yml
  vars:
    etcd_cluster__entry_point: upgrade

- name: Upgrade the members one at a time
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__installs_certificates: false
    etcd_cluster__upgrade_to: "{{ etcd_cluster__options.upgrade_to }}"
    etcd_cluster__takes_snapshots: "{{ etcd_cluster__options.upgrade_take_snapshots }}"
    etcd_cluster__reads_raft_files: "{{ etcd_cluster__options.upgrade_to is match('3[.][567][.]') }}"
  block:
    - name: Take the lease, and gather the state of the hosts
      ansible.builtin.import_tasks: common/check_and_gather.yml

    - name: Check that the members would get back in
      ansible.builtin.import_tasks: tls/require_valid.yml

    - name: Plan
      ansible.builtin.import_tasks: common/plan_cluster.yml

    - name: Stage and test the release
      ansible.builtin.import_tasks: upgrade/stage_release.yml

    # Staging takes its time, and so does a backup. Included: an imported task that is skipped would take the place of
    # the lease.
    - name: Renew the lease after the release was staged
      ansible.builtin.include_tasks: common/renew_lease.yml
      when: not ansible_check_mode and etcd_cluster__plan.plan | length > 0

    - name: Back up the cluster before the change
      ansible.builtin.include_tasks: common/take_backup.yml
      when: etcd_cluster__options.backup_before_change and etcd_cluster__plan.plan | length > 0

    - name: Make the moves of the plan, and verify the result
      when: etcd_cluster__plan.plan | length > 0 and not ansible_check_mode
      block:
        - name: Take snapshots that the new release can start from
          ansible.builtin.include_tasks: upgrade/take_snapshots.yml
          when: etcd_cluster__plan.snapshots | length > 0

        - name: Make the moves of the plan
          ansible.builtin.include_tasks: common/make_moves.yml

        - name: Commit the change
          ansible.builtin.include_tasks: change/commit.yml
          when: etcd_cluster__change.pending | default(false)

        # Included: an imported task that is skipped would take the place of the plan.
        - name: Plan again
          ansible.builtin.include_tasks: common/plan_cluster.yml

        - name: Stop if a member runs another release
          ansible.builtin.fail:
            msg: "{{ etcd_cluster__plan.text }}"
          when: etcd_cluster__plan.plan | length > 0
          run_once: true

    - name: Prove that the members can shake hands
      ansible.builtin.import_tasks: tls/prove_handshakes.yml
      when: etcd_cluster__options.tls and not ansible_check_mode

    - name: Show that there is nothing left to do
      quorum.etcd.show:
        text: "{{ etcd_cluster__plan.text }}{{ etcd_cluster__backup_text }}"
      run_once: true
      when: etcd_cluster__plan is not changed
  always:
    - name: Remove what was staged and not installed
      ansible.builtin.import_tasks: install/remove_all_staged.yml

    - name: Release the lease of the cluster
      ansible.builtin.import_tasks: common/release_lease.yml
