---
# Plans, installs and stages with a trial snapshot. Only then does moves/save_survivor.yml stop the members.
- name: Check the backup directory
  ansible.builtin.fail:
    msg: >-
      etcd_cluster_backup_dir is empty. Set it to a directory on the controller in which to save the data of
      {{ etcd_cluster__recovery.survivor }}.
  when: not etcd_cluster__options.backup_dir
  run_once: true

- name: Take and rehearse a trial snapshot of {{ etcd_cluster__recovery.survivor }}
  quorum.etcd.etcd_backup:
    dest: "{{ etcd_cluster__options.backup_dir }}"
    data_dir: "{{ etcd_cluster__survivor.data_dir }}"
    wal_dir: "{{ etcd_cluster__survivor.wal_dir or omit }}"
    program: "{{ etcd_cluster__survivor.binary }}"
    database_only: "{{ etcd_cluster__recovery.database_only }}"
    rehearse_with: "{{ etcd_cluster__survivor.binary }}"
  register: etcd_cluster__snapshot
  run_once: true
  delegate_to: "{{ etcd_cluster__survivor.host }}"

- name: Open the firewall ports
  ansible.builtin.include_tasks: host/firewall.yml
  when: etcd_cluster__options.manage_firewall

- name: Plan
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/plan.yml"

- name: Install the prerequisites
  ansible.builtin.include_tasks: phases/install.yml
  when: etcd_cluster__phases.install

- name: Stage
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/stage.yml"

- name: Apply the changes
  ansible.builtin.include_tasks: phases/apply.yml
  when: etcd_cluster__phases.apply

- name: Verify
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/phases/verify.yml"
