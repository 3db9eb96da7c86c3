---
# Takes the lease, inspects the hosts and the CAs, and stops if the run cannot succeed.
- name: Take the lease
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/lease/take.yml"

- name: Check the given certificates
  quorum.etcd.given_certificate_check:
    certificates: "{{ lookup('quorum.etcd.role_value', 'given_certificate_checks') }}"
  when: etcd_cluster__desired.given_certificates and etcd_cluster__desired.manages_certificates

- name: Read the CAs
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/ca/read.yml"

- name: Inspect the hosts
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect.yml"

- name: Resume an interrupted change
  ansible.builtin.include_tasks: host/resume.yml
  when:
    - etcd_cluster__observed.files[etcd_cluster__desired.change_record] is not none
    - not etcd_cluster__desired.read_only

- name: Read the WALs that a newer member must replay
  ansible.builtin.include_tasks: host/inspect.yml
  when: etcd_cluster__group.needs_raft_files and etcd_cluster__observed.host.raft_files is none

- name: Check the backup schedule
  quorum.etcd.member_preflight:
    calendar: "{{ etcd_cluster__options.backup_schedule }}"
  when: etcd_cluster__desired.manages_certificates and etcd_cluster__backup_schedule == 'schedule'

- name: Plan the certificates
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/tls/plan.yml"

- name: Check the cluster prerequisites
  quorum.etcd.role_check:
    name: cluster_preflight
  run_once: true

- name: Check the host prerequisites
  quorum.etcd.role_check:
    name: host_preflight

# The plan queries the members through the firewall. A recovery changes nothing before its rehearsal.
- name: Open the firewall ports
  ansible.builtin.include_tasks: host/firewall.yml
  when:
    - etcd_cluster__options.manage_firewall
    - etcd_cluster__desired.deploys and etcd_cluster__desired.entry_point != 'recover'
