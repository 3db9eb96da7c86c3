---
# With the free strategy, hosts do not wait for each other between tasks. etcd allows one learner at a time, so the
# module serializes the joins.
- name: Join three hosts at once
  hosts: etcd:!etcd1
  strategy: ansible.builtin.free
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Join
      ansible.builtin.import_tasks: ../shared/join.yml
