---
- name: Start with a known leader
  hosts: etcd[0]
  gather_facts: false
  tasks:
    - name: Move leadership
      ansible.builtin.import_tasks: ../shared/lead.yml
      vars:
        leader: "{{ groups.former[0] }}"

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
      register: removal

    - name: Verify that leadership was transferred before the removal
      ansible.builtin.assert:
        that: removal.done | map(attribute='action') | list == expected
        quiet: true
      vars:
        expected: "{{ ['move_leader', 'remove'] if removal is changed and not ansible_check_mode else [] }}"
