---
- name: Fetch {{ need.description }}
  ansible.builtin.command:
    argv: "{{ [ansible_playbook_python] + need.arguments }}"
    chdir: "{{ checkout }}"
  # Without a release archive, etcd is built from its source.
  timeout: 3600
  register: fetched
  changed_when: true
  failed_when: false

- name: Report the error
  ansible.builtin.fail:
    msg: "{{ fetched.stderr | default(fetched.msg, true) }}"
  when: fetched.rc | default(1) != 0

- name: Show what was fetched
  ansible.builtin.debug:
    msg: "{{ fetched.stdout_lines }}"
  when: fetched.stdout != ''
