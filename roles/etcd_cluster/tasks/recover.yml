---
# The playbook `recover`: creates a new cluster from the data of one that has permanently lost quorum.
- name: Check the version of ansible-core
  ansible.builtin.import_tasks: >-
    {{ role_path }}/tasks/phases/{{ 'too_old' if ansible_version.full is version('2.14', '<') else 'none' }}.yml

- name: Find the reachable hosts
  ansible.builtin.ping:
  register: etcd_cluster__ping
  become: false
  ignore_unreachable: true
  any_errors_fatal: false

- name: Check that a host is reachable
  quorum.etcd.role_step:
    name: reachability.require_any
    options:
      responding: >-
        {{ ansible_play_batch | map('extract', hostvars) | selectattr('etcd_cluster__ping.ping', 'defined')
           | map(attribute='inventory_hostname') | list }}
  run_once: true
  vars: &unreachable
    etcd_cluster__entry_point: recover
    etcd_cluster__unreachable: >-
      {{ ansible_play_hosts_all | map('extract', hostvars) | selectattr('etcd_cluster__ping.unreachable', 'defined')
         | map(attribute='inventory_hostname') | list }}

# They cannot be fenced, and must not block the recovery.
- name: Continue without the unreachable hosts
  ansible.builtin.meta: end_host
  when: etcd_cluster__ping.unreachable | default(false)

- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars: *unreachable

- name: Recover the cluster from the data of one host
  any_errors_fatal: true
  vars: *unreachable
  block:
    - name: Provide an etcd binary for rehearsals, if the host needs one
      quorum.etcd.role_step: {name: restore.copy_binary}

    - name: Preflight
      ansible.builtin.import_tasks: phases/preflight.yml

    - name: Read the WAL and list the backups
      quorum.etcd.role_step: {name: replay.read_logs}
      register: etcd_cluster__logs

    - name: Read the data directory
      quorum.etcd.role_step: {name: recover.read_data_dir}
      register: etcd_cluster__data_dir

    - name: Plan the recovery
      quorum.etcd.role_step: {name: recover.plan_recovery}
      register: etcd_cluster__recovery
      diff: true
      run_once: true

    - name: Plan the rest of an interrupted recovery, if any
      quorum.etcd.role_step: {name: recover.resume_recovery}
      register: etcd_cluster__plan
      run_once: true

    # The files that the interrupted run had staged are gone, and a new host has no others.
    - name: Stage the files again
      ansible.builtin.include_tasks: phases/stage.yml
      when: etcd_cluster__recovery.action == 'start' and etcd_cluster__plan.needs_staging

    - name: Start the members that an interrupted run stopped
      ansible.builtin.include_tasks: moves/start.yml
      when: etcd_cluster__recovery.action == 'start' and not etcd_cluster__desired.check_mode
      vars:
        etcd_cluster__move: {action: start_all, name: ""}

    - name: Rebuild the cluster
      ansible.builtin.include_tasks: phases/rebuild.yml
      when: etcd_cluster__recovery.action == 'recover' and not etcd_cluster__desired.check_mode

    - name: Start any API servers and remove any temporary files
      quorum.etcd.role_step: {name: restore.finish_foreign}

    - name: Commit the change and verify the result
      quorum.etcd.role_step: {name: change.finish, options: {release: false}}
      register: etcd_cluster__history

    - name: Set up the clients and the timers
      ansible.builtin.include_tasks: phases/complete.yml
      when: etcd_cluster__plan.needs_completion

    - name: Verify the access to the restored data, if any
      quorum.etcd.role_step: {name: restore.verify_access}
      run_once: true

    - name: Mark the recovery as finished, if there was one
      quorum.etcd.role_step: {name: recover.end_recovery}
  always:
    - name: Delete the temporary snapshots on the controller, if any
      quorum.etcd.role_step: {name: snapshot_files.clean_up}
      run_once: true
      any_errors_fatal: false

    - name: Release the lease
      ansible.builtin.import_tasks: phases/release.yml

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
  vars: *unreachable
