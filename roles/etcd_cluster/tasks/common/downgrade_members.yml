---
# Etcd lowers its data, then one member at a time gets the older program, the leader last, each only while the others
# have a quorum.
- name: Downgrade the members one at a time
  any_errors_fatal: true
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_cluster__connection }}"
  vars:
    etcd_cluster__installs_certificates: false
    # The release to install, whichever way it goes.
    etcd_cluster__upgrade_to: "{{ etcd_cluster__options.downgrade_to }}"
    etcd_cluster__goes_down: true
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

    # Also if there was nothing to do: a run may have been killed just before.
    - name: Wait until etcd has ended the downgrade
      quorum.etcd.etcd_downgrade:
        state: finished
        release: "{{ etcd_cluster__options.downgrade_to }}"
        wait_timeout: "{{ etcd_cluster__options.wait_timeout }}"
      run_once: true
      delegate_to: "{{ etcd_cluster__query_host }}"
      when: not ansible_check_mode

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
