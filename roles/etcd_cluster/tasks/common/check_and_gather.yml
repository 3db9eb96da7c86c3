---
- name: Take the lease of the cluster
  ansible.builtin.import_tasks: common/take_lease.yml

- name: Check the given certificates
  ansible.builtin.include_tasks: tls/check_given.yml
  when: etcd_cluster__is_given and etcd_cluster__installs_certificates | default(true)

- name: Read the CAs
  ansible.builtin.import_tasks: tls/read_ca.yml
  when: etcd_cluster__options.tls

- name: Gather the etcd state of the host
  ansible.builtin.import_tasks: common/gather.yml
  vars:
    etcd_cluster__all_settings: "{{ etcd_cluster__options.evaluated.etcd_cluster__all_settings }}"
    etcd_cluster__unit_mark: "{{ etcd_cluster__options.evaluated.etcd_cluster__unit_mark }}"

- name: Resume an interrupted change
  ansible.builtin.include_tasks: change/resume.yml
  when: etcd_cluster__found.files[etcd_cluster__record] is not none and not etcd_cluster__only_shows

- name: Check the backup schedule
  quorum.etcd.member_preflight:
    calendar: "{{ etcd_cluster__options.backup_schedule }}"
  when: etcd_cluster__installs_certificates | default(true) and etcd_cluster__schedule_is_due

- name: Read the logs that a new member of a newer release would have to read
  ansible.builtin.include_tasks: common/gather.yml
  when: etcd_cluster__reads_raft_files and etcd_cluster__found.host.raft_files is none

- name: Check the settings for the release of the host
  ansible.builtin.import_tasks: common/check_settings.yml
  when: etcd_cluster__found.version is not none and etcd_cluster__upgrade_to is not defined
  vars:
    etcd_cluster__release: "{{ etcd_cluster__found.version }}"

- name: Plan the certificates
  ansible.builtin.import_tasks: tls/plan_certificates.yml
  when: etcd_cluster__options.tls

- name: Check that certificates can be signed
  ansible.builtin.import_tasks: tls/check_ca.yml
  when: etcd_cluster__is_private_ca and etcd_cluster__installs_certificates | default(true)
