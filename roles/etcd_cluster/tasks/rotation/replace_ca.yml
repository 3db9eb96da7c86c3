---
- name: Check that no client would be locked out
  quorum.etcd.role_step: {name: transition.confirm_stage}

- name: Copy the new CAs over the old ones
  quorum.etcd.role_step: {name: ca.replace_old}
  register: etcd_cluster__ca
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"
