---
- name: Replace the dead host with a host at another address
  hosts: etcd4
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Remove the dead member
      quorum.etcd.etcd_member:
        name: etcd3
        state: absent

    - name: Join
      ansible.builtin.import_tasks: ../shared/join.yml
