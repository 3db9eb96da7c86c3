---
# Stops the old cluster, and replaces the trial snapshot of a recovery with the final one.
- name: Read the free disk space
  ansible.builtin.command:
    argv: [df, --block-size=1, --output=avail, "{{ etcd_cluster__options.data_dir }}"]
  register: etcd_cluster__df
  changed_when: false

- name: Check the disk space
  quorum.etcd.role_check:
    name: recovery_space

- name: Renew the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/renew.yml"

- name: Stop the API servers
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/foreign/api_servers.yml"
  vars:
    etcd_cluster__api_server_state: stopped

- name: Stop the member
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/stop.yml"

# The members may have received more entries before they stopped.
- name: Plan the recovery again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/recovery/plan.yml"
  vars:
    etcd_cluster__show_plan: false

- name: Check that quorum is still lost
  ansible.builtin.fail:
    msg: >-
      Lost members have returned, and the cluster has quorum again. No data was replaced. Run the playbook again to
      start the members that it stopped.
  when: etcd_cluster__recovery.action != 'recover'
  run_once: true

# First, so that the final snapshot needs no more disk space than the trial.
- name: Remove the trial snapshot
  ansible.builtin.file:
    path: "{{ etcd_cluster__snapshot.snapshot.path }}{{ etcd_cluster__item }}"
    state: absent
  loop: ["", .json]
  loop_control:
    loop_var: etcd_cluster__item
  run_once: true
  delegate_to: localhost
  vars:
    ansible_connection: quorum.etcd.controller
    ansible_python_interpreter: "{{ ansible_playbook_python }}"

- name: Save the final snapshot of {{ etcd_cluster__recovery.survivor }}
  quorum.etcd.etcd_backup:
    dest: "{{ etcd_cluster__options.backup_dir }}"
    data_dir: "{{ etcd_cluster__survivor.data_dir }}"
    wal_dir: "{{ etcd_cluster__survivor.wal_dir or omit }}"
    program: "{{ etcd_cluster__survivor.binary }}"
    database_only: "{{ etcd_cluster__recovery.database_only }}"
  register: etcd_cluster__snapshot
  run_once: true
  delegate_to: "{{ etcd_cluster__survivor.host }}"
