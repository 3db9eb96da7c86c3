---
- name: Renew the lease before the change
  ansible.builtin.import_tasks: common/renew_lease.yml

# One rename is the whole step, so it is either done or not.
- name: Move the new CAs to {{ etcd_cluster__to }}
  ansible.builtin.command:
    argv: [mv, "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__from }}", "{{ etcd_cluster__options.ca_dir }}/{{
      etcd_cluster__to }}"]
    removes: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__from }}"
    creates: "{{ etcd_cluster__options.ca_dir }}/{{ etcd_cluster__to }}"
  run_once: true
  delegate_to: "{{ etcd_cluster__options.ca_host }}"
  become: "{{ not etcd_cluster__ca_is_local }}"
  vars:
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"

- name: Read the CAs again
  ansible.builtin.include_tasks: tls/read_ca.yml
