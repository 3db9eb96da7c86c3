---
# Creates a new cluster from a snapshot on the hosts of the group.
- name: Restore the cluster from a snapshot
  any_errors_fatal: true
  block:
    - name: Find and verify the snapshot
      quorum.etcd.role_step: {name: restore_source.verify}
      register: etcd_cluster__snapshot
      run_once: true

    - name: Provide an etcd binary for rehearsals, if the host needs one
      quorum.etcd.role_step: {name: restore.copy_binary}

    - name: Preflight
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/preflight.yml"

    - name: Compare the snapshot with the other sources, and continue it if requested
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/replay.yml"

    - name: Plan
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/plan.yml"

    - name: Fetch the snapshot for the other hosts, if needed
      quorum.etcd.role_step: {name: snapshot_files.fetch}
      register: etcd_cluster__snapshot
      run_once: true

    - name: Back up the current cluster
      ansible.builtin.include_tasks: restore/backup.yml
      when: etcd_cluster__plan.disposal.takes_backup

    - name: Install the prerequisites and stage the files
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/stage.yml"

    - name: Make the planned moves
      ansible.builtin.include_tasks: moves/{{ etcd_cluster__move.file }}.yml
      loop: "{{ lookup('quorum.etcd.role_value', 'moves') }}"
      loop_control:
        loop_var: etcd_cluster__move
        label: "{{ etcd_cluster__move.label }}"

    - name: Start any API servers and remove any temporary files
      quorum.etcd.role_step: {name: restore.finish_foreign}

    - name: Commit the change and verify the result
      quorum.etcd.role_step: {name: change.finish}
      register: etcd_cluster__history

    - name: Set up the clients and the timers
      ansible.builtin.include_tasks: phases/complete.yml
      when: etcd_cluster__plan.needs_completion

    - name: Verify the access to the restored data, if any
      quorum.etcd.role_step: {name: restore.verify_access}
      run_once: true

    - name: Mark the restore as finished, if there was one
      quorum.etcd.role_step: {name: recover.end_recovery}
  always:
    - name: Delete the temporary snapshots, if any
      quorum.etcd.role_step: {name: snapshot_files.clean_up}
      run_once: true
      any_errors_fatal: false

    - name: Release the lease
      ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/release.yml"
