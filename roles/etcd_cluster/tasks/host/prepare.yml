---
- name: Resume an interrupted change
  ansible.builtin.include_tasks: host/resume.yml
  when: etcd_cluster__preparation.resume

- name: Select the address of a new member
  ansible.builtin.include_tasks: host/address.yml
  when: etcd_cluster__preparation.select_address

- name: Read the WALs that a newer member must replay
  ansible.builtin.include_tasks: host/inspect.yml
  when: etcd_cluster__preparation.read_raft_files

- name: Check the backup schedule
  quorum.etcd.member_preflight:
    calendar: "{{ etcd_cluster__options.backup_schedule }}"
  when: etcd_cluster__preparation.check_schedule
