---
- name: Start with a known leader
  hosts: etcd[0]
  gather_facts: false
  tasks:
    - name: Move leadership
      ansible.builtin.import_tasks: ../shared/lead.yml
      vars:
        leader: "{{ inventory_hostname }}"

- name: Remove a member, from another host
  hosts: etcd[0]
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Remove the member
      quorum.etcd.etcd_member:
        name: "{{ groups.former[0] }}"
        state: absent
