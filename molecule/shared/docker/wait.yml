---
- name: Read a key
  ansible.builtin.command: etcdctl get health
  register: read
  until: read.rc == 0
  retries: 10
  delay: 1
  changed_when: false
  ignore_errors: true

- name: Show the log of a member that does not serve reads
  ansible.builtin.import_tasks: fail_with_log.yml
  vars:
    cause: etcd does not serve reads; correct the error in its log
  when: read is failed
