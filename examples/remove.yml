---
# Removes a member from the etcd cluster: ansible-playbook remove.yml -e member=etcd2
# For a member without a unique name, use -e member_id=ID instead.
# It runs on the controller, so the member's host does not have to be reachable.
- name: Remove a member of the etcd cluster
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Remove the member
      quorum.etcd.etcd_member:
        endpoints: "{{ endpoints }}"
        name: "{{ member | default(omit) }}"
        member_id: "{{ member_id | default(omit) }}"
        state: absent
      register: removal

    - name: Verify that the member is gone
      ansible.builtin.assert:
        that: removal is changed or member_id is defined or not unhealthy
        quiet: true
        fail_msg: >-
          No member has that name, but an unhealthy member may have another name, or none yet.
          If you meant one of them, remove it with -e member_id=ID. Unhealthy members: {{ unhealthy | join(', ') }}.
      vars:
        unhealthy: "{{ removal.members | rejectattr('healthy') | map(attribute='id') | list }}"
