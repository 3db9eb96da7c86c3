---
# Inspects the hosts and the CAs, and stops if the run cannot succeed.
- name: Read the CAs
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/ca/read.yml"

- name: Inspect the hosts
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/host/inspect.yml"

- name: Prepare the hosts
  ansible.builtin.include_tasks: host/prepare.yml
  when: etcd_cluster__preparation.values() is any

- name: Plan the certificates
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/tls/plan.yml"

- name: Check the prerequisites
  quorum.etcd.role_check:
    name: preflight

# The plan queries the members through the firewall. A recovery changes nothing before its rehearsal.
- name: Open the firewall ports
  ansible.builtin.include_tasks: host/firewall.yml
  when:
    - etcd_cluster__options.manage_firewall
    - etcd_cluster__desired.deploys and etcd_cluster__desired.entry_point != 'recover'
