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
