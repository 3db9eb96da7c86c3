---
# Copies keys from a snapshot into the running cluster, or lists the deletions. It needs quorum, but not every host.
- name: Restore keys
  any_errors_fatal: true
  block:
    - name: Inspect the reachable hosts
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/examine_reachable.yml"

    - name: Save the history, and list its deletions
      quorum.etcd.role_step: {name: key_history.save}
      run_once: true
      when: etcd_cluster__desired.saves_history

    - name: Read the source
      when: not etcd_cluster__desired.saves_history
      block:
        # No host is changed, and any other run needs this host's lease too.
        - name: Take the lease on the first host
          quorum.etcd.role_step: {name: lease.take}
          run_once: true

        - name: Find and verify the snapshot
          quorum.etcd.role_step: {name: restore_source.verify}
          register: etcd_cluster__snapshot
          run_once: true

        - name: Read the WAL
          quorum.etcd.role_step: {name: replay.read_logs}
          register: etcd_cluster__logs

        - name: List the deletions in and since the snapshot
          quorum.etcd.role_step: {name: restore_keys.list_deletions}
          run_once: true
          when: etcd_cluster__options.restore_keys is not defined

    - name: Restore the selection
      when: etcd_cluster__options.restore_keys is defined
      block:
        - name: Compare the selected keys with the cluster
          quorum.etcd.role_step: {name: restore_keys.plan}
          register: etcd_cluster__key_plan
          diff: true
          run_once: true

        - name: Provide an etcd binary for rehearsals, if the host needs one
          quorum.etcd.role_step: {name: restore.copy_binary}
          when: etcd_cluster__key_plan.takes_backup

        - name: Back up the values that will be overwritten
          ansible.builtin.include_tasks: phases/backup.yml
          when: etcd_cluster__key_plan.takes_backup

        - name: Write the planned keys, if any, and verify that they stay
          quorum.etcd.role_step: {name: restore_keys.write}
          register: etcd_cluster__written_keys
          run_once: true
  always:
    - name: Delete the temporary snapshots, if any
      quorum.etcd.role_step: {name: snapshot_files.clean_up}
      run_once: true
      any_errors_fatal: false

    - name: Release the lease
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/release.yml"
