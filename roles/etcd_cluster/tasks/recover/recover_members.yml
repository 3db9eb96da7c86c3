---
- name: Stop if there is no place for the data of the survivor
  ansible.builtin.fail:
    msg: >-
      etcd_cluster_backup_dir is empty. Set it to a directory on the controller, in which what
      {{ etcd_cluster__recovery.survivor }} has is saved before anything else.
  when: not etcd_cluster__options.backup_dir
  run_once: true

# From here on no member of the old cluster runs on a host of the group, and none can come back beside the new one.
- name: Renew the lease before etcd is stopped
  ansible.builtin.import_tasks: common/renew_lease.yml

- name: Stop etcd
  ansible.builtin.systemd_service:
    name: "{{ etcd_cluster__options.service }}"
    state: stopped
  when: etcd_cluster__found.service.known

# Until it was stopped, more may have come to one of them.
- name: Plan again, now that nothing changes any more
  ansible.builtin.include_tasks: recover/plan_recovery.yml
  vars:
    etcd_cluster__shows_plan: false

- name: Stop if the lost members have come back
  ansible.builtin.fail:
    msg: >-
      The cluster has a quorum again: members that were lost have come back. Nothing was replaced. Run this again to
      start the members that it has stopped.
  when: etcd_cluster__recovery.action != 'recover'
  run_once: true

- name: Save to the controller all that is left on {{ etcd_cluster__recovery.survivor }}
  quorum.etcd.etcd_backup:
    dest: "{{ etcd_cluster__options.backup_dir }}"
    data_dir: "{{ etcd_cluster__survivor.etcd_cluster__left_in.data_dir }}"
    wal_dir: "{{ etcd_cluster__survivor.etcd_cluster__left_in.wal_dir or omit }}"
    program: "{{ etcd_cluster__survivor.etcd_cluster__left_in.program }}"
  register: etcd_cluster__saved
  run_once: true
  delegate_to: "{{ etcd_cluster__host_of[etcd_cluster__recovery.survivor] }}"
  vars:
    # The task runs as the first host of the play, whose directories may be others.
    etcd_cluster__survivor: "{{ hostvars[etcd_cluster__host_of[etcd_cluster__recovery.survivor]] }}"

- name: Restore it on all hosts
  vars:
    etcd_cluster__snapshot_file: "{{ etcd_cluster__saved.snapshot.path }}"
    etcd_cluster__restored_snapshot: "{{ etcd_cluster__saved.snapshot }}"
    # Who consents to recover gives up what is left of the old cluster.
    etcd_cluster__forget: "{{ etcd_cluster__options.name }}"
  block:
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
      The cluster {{ etcd_cluster__restored.cluster_id }} has all that {{ etcd_cluster__recovery.survivor }} had, up to
      revision {{ etcd_cluster__saved.snapshot.revision }}. The same is in {{ etcd_cluster__saved.snapshot.path }}.
      {{ 'Keep the etcd of ' ~ etcd_cluster__left_out | join(', ')
         ~ ' from starting: it may have data of the old cluster.' if etcd_cluster__left_out else '' }}
  run_once: true
