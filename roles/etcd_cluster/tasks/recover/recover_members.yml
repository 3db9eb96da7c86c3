---
- name: Stop if there is no place for the data of the survivor
  ansible.builtin.fail:
    msg: >-
      etcd_cluster_backup_dir is empty. Set it to a directory on the controller, in which what
      {{ etcd_cluster__recovery.survivor }} has is saved before anything else.
  when: not etcd_cluster__options.backup_dir
  run_once: true

# The plan, the installation and the preflight use a trial snapshot. Only then does stop_and_save.yml stop the members,
# and replace it with the final snapshot.
- name: Restore the data of the survivor on all hosts
  module_defaults:
    quorum.etcd.etcd_cluster_plan:
      assume_stopped: true
  vars:
    # A delegated task runs as the first host of the play, whose directories may be others.
    etcd_cluster__survivor: >-
      {{ hostvars[etcd_cluster__host_of[etcd_cluster__recovery.survivor]].etcd_cluster__left_in }}
    etcd_cluster__snapshot_file: "{{ etcd_cluster__saved.snapshot.path }}"
    etcd_cluster__restored_snapshot: "{{ etcd_cluster__saved.snapshot }}"
    # Who consents to recover gives up what is left of the old cluster.
    etcd_cluster__forget: "{{ etcd_cluster__options.name }}"
  block:
    - name: Take and rehearse a trial snapshot of {{ etcd_cluster__recovery.survivor }}
      quorum.etcd.etcd_backup:
        dest: "{{ etcd_cluster__options.backup_dir }}"
        data_dir: "{{ etcd_cluster__survivor.data_dir }}"
        wal_dir: "{{ etcd_cluster__survivor.wal_dir or omit }}"
        program: "{{ etcd_cluster__survivor.program }}"
        database_only: "{{ etcd_cluster__recovery.database_only }}"
        rehearse_with: "{{ etcd_cluster__survivor.program }}"
      register: etcd_cluster__saved
      run_once: true
      delegate_to: "{{ etcd_cluster__host_of[etcd_cluster__recovery.survivor] }}"

    - name: Open the ports in the firewall
      ansible.builtin.include_tasks: install/open_firewall.yml
      when: etcd_cluster__options.manage_firewall

    - name: Plan the new cluster
      ansible.builtin.include_tasks: common/plan_cluster.yml

    - name: Carry out the plan
      ansible.builtin.include_tasks: common/carry_out_plan.yml

- name: Show what was recovered
  quorum.etcd.show:
    text: >-
      The cluster {{ etcd_cluster__restored.cluster_id }} has all that {{ etcd_cluster__recovery.survivor }}
      {{ 'had in its database' if etcd_cluster__recovery.database_only else 'had' }}, up to
      revision {{ etcd_cluster__saved.snapshot.revision }}. The same is in {{ etcd_cluster__saved.snapshot.path }}.
      {{ 'Keep the etcd of ' ~ etcd_cluster__left_out | join(', ')
         ~ ' from starting: it may have data of the old cluster.' if etcd_cluster__left_out else '' }}
  run_once: true
