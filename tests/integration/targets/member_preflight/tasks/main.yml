---
- name: Check a listen address that is free
  quorum.etcd.member_preflight:
    environment:
      ETCD_LISTEN_METRICS_URLS: http://127.0.0.1:0
  register: free

- name: Check a binary that is missing
  quorum.etcd.member_preflight:
    program: "{{ output_dir }}/missing"
  register: missing
  ignore_errors: true

- name: Verify that only the binary is refused
  ansible.builtin.assert:
    that: free is not changed and missing.error.code == 'preflight_failed'
