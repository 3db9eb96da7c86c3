---
- name: Run a check outside the role
  quorum.etcd.role_check:
    name: tls_options
  register: outside
  ignore_errors: true

- name: Check the TLS options with and without TLS
  quorum.etcd.role_check:
    name: tls_options
  loop:
    - {member_name: n1, tls: true, desired: {entry_point: migrate_tls, read_only: false}}
    - {member_name: n1, tls: false, desired: {entry_point: migrate_tls, read_only: false}}
  register: checked
  ignore_errors: true
  vars:
    etcd_cluster__options: "{{ item }}"

- name: Only the check with TLS passes, and nothing changes
  ansible.builtin.assert:
    that:
      - outside is failed
      - checked.results[0] is succeeded
      - checked.results[1].refusal.code == 'invalid_variable'
      - "'etcd_cluster_tls' in checked.results[1].msg"
      - checked is not changed
