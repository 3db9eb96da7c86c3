---
- name: Create the new CAs
  quorum.etcd.role_step: {name: ca.prepare_new}
  register: etcd_cluster__ca_created
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"

- name: Renew the lease
  quorum.etcd.role_step: {name: transition.confirm_stage, options: {guards_clients: false}}

- name: Move the new CAs to new-trusted
  quorum.etcd.role_step: {name: ca.trust_new}
  register: etcd_cluster__ca
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
