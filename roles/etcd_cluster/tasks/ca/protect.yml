---
# Group access is removed too: CAs that are shared with a group on purpose would not be open to all users.
- name: Restrict the CA permissions
  ansible.builtin.file:
    path: "{{ etcd_cluster__item }}"
    mode: go=
  loop: "{{ etcd_cluster__ca.exposed }}"
  loop_control:
    loop_var: etcd_cluster__item
  run_once: true
  delegate_to: "{{ etcd_cluster__desired.ca_host }}"
  become: "{{ etcd_cluster__desired.ca_is_remote }}"
  vars:
    ansible_connection: "{{ etcd_cluster__ca_connection }}"
    ansible_python_interpreter: "{{ etcd_cluster__ca_python }}"

# Included, so that community.crypto is required only if a key needs it.
- name: Encrypt the CA keys
  ansible.builtin.include_tasks: ca/encrypt.yml
  when: lookup('quorum.etcd.role_value', 'keys_to_encrypt') | length > 0

- name: Read the CAs again
  ansible.builtin.import_tasks: "{{ role_path }}/tasks/ca/read.yml"
