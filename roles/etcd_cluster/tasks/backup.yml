---
# The playbook `backup`: saves a snapshot on the controller. It works with unreachable hosts and without quorum.
- name: Check the options
  ansible.builtin.import_tasks: phases/options.yml
  vars:
    etcd_cluster__entry_point: backup

- name: Inspect the reachable hosts
  ansible.builtin.import_tasks: phases/examine_reachable.yml

- name: Provide an etcd binary for rehearsals, if the host needs one
  quorum.etcd.role_step: {name: restore.copy_binary}

- name: Take a backup
  ansible.builtin.import_tasks: phases/backup.yml

- name: Correct any timers that would start etcd
  quorum.etcd.role_step: {name: jobs.correct}
  register: etcd_cluster__corrected

- name: Update the timers of another tool's cluster
  ansible.builtin.include_tasks: phases/schedule.yml
  when: etcd_cluster__desired.managed_jobs | length > 0

- name: Show the summary
  ansible.builtin.import_tasks: phases/summary.yml
