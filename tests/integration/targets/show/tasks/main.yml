---
- name: Show two lines
  quorum.etcd.show:
    text: "MEMBER  ROLE\nn1      leader\n"
  register: shown
  failed_when: shown is failed or shown is changed

- name: Show nothing
  quorum.etcd.show: {}  # noqa: args[module]
  register: refused
  ignore_errors: true

- name: Require the error to name the option
  ansible.builtin.assert:
    that:
      - refused is failed
      - "'text' in refused.msg"
