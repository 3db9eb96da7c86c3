---
- name: Add the second member through the learner stage
  hosts: etcd2
  gather_facts: false
  serial: 1
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Join
      ansible.builtin.import_tasks: ../shared/join.yml
