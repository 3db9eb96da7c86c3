---
- name: Show a summary outside the role
  quorum.etcd.role_summary:
  register: outside
  ignore_errors: true

- name: It fails and names the role
  ansible.builtin.assert:
    that: outside is failed and 'etcd_cluster' in outside.msg
