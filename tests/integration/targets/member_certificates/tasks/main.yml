---
- name: Issue a certificate from a missing CA
  quorum.etcd.member_certificates:
    organization: orders
    days: 1
    certificates:
      - {unit: client, usages: [clientAuth], ca_cert: "{{ output_dir }}/none.crt", ca_key: "{{ output_dir }}/none.key"}
  register: issued
  ignore_errors: true

- name: It fails and names the file
  ansible.builtin.assert:
    that: issued is failed and 'none.crt' in issued.msg
