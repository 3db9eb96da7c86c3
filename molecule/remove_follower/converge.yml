---
- name: Start with a known leader
  hosts: etcd1
  gather_facts: false
  tasks:
    - name: Move leadership
      ansible.builtin.import_tasks: ../shared/lead.yml
      vars:
        leader: etcd1


- name: Remove a member, from another host
  hosts: etcd1
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Remove the member
      quorum.etcd.etcd_member:
        name: etcd2
        state: absent
