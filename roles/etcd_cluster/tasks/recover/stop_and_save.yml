---
- name: Plan again with the releases that were installed
  ansible.builtin.include_tasks: install/plan_again.yml
  when: etcd_cluster__lacks_programs

# The restore needs the same amount, but checks it only after the stop.
- name: Check the disk space while members are still running
  when: etcd_cluster__found_hosts | selectattr('running') | length > 0
  block:
    - name: Read the free disk space of the data directory
      ansible.builtin.command:
        argv: [df, --block-size=1, --output=avail, "{{ etcd_cluster__options.data_dir }}"]
      register: etcd_cluster__data_room
      changed_when: false

    - name: Stop if there is too little disk space
      ansible.builtin.fail:
        msg: >-
          The recovery needs {{ etcd_cluster__needed_room | int | human_readable }} in
          {{ etcd_cluster__options.data_dir }} on {{ inventory_hostname }}, and
          {{ etcd_cluster__data_room.stdout_lines | last | int | human_readable }} are free. No member was stopped.
          Free some disk space without deleting etcd's data, and run this again.
      when: etcd_cluster__data_room.stdout_lines | last | int < etcd_cluster__needed_room | int
      vars:
        etcd_cluster__needed_room: "{{ 2 * etcd_cluster__restored_snapshot.size + 128000000 }}"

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

# First, so that the final snapshot needs no more disk space than the trial had.
- name: Remove the trial snapshot
  ansible.builtin.file:
    path: "{{ etcd_cluster__snapshot_file }}{{ etcd_cluster__one }}"
    state: absent
  loop: ["", .json]
  loop_control:
    loop_var: etcd_cluster__one
  run_once: true
  delegate_to: localhost
  become: false
  vars:
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Save to the controller all that is left on {{ etcd_cluster__recovery.survivor }}
  quorum.etcd.etcd_backup:
    dest: "{{ etcd_cluster__options.backup_dir }}"
    data_dir: "{{ etcd_cluster__survivor.data_dir }}"
    wal_dir: "{{ etcd_cluster__survivor.wal_dir or omit }}"
    program: "{{ etcd_cluster__survivor.program }}"
    database_only: "{{ etcd_cluster__recovery.database_only }}"
  register: etcd_cluster__saved
  run_once: true
  delegate_to: "{{ etcd_cluster__host_of[etcd_cluster__recovery.survivor] }}"
