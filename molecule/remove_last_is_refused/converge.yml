---
- name: Try to remove the only member
  hosts: etcd
  gather_facts: false
  module_defaults:
    group/quorum.etcd.etcd: "{{ etcd_connection }}"
  tasks:
    - name: Verify that the operation is refused
      quorum.etcd.etcd_member:
        name: "{{ inventory_hostname }}"
        state: absent
        accept: [would_lose_quorum, below_min_fault_tolerance]
      register: attempt
      failed_when: attempt.refusal.code | default('none') != 'last_member'
