---
# Takes members out of the etcd cluster: ansible-playbook remove.yml -e member=etcd2
# It runs on this machine, so the member's own host may be gone for good.
- name: Remove a member of the etcd cluster
  hosts: localhost
  gather_facts: false
  tasks:
    - name: Remove the member
      quorum.etcd.etcd_member:
        endpoints: "{{ endpoints }}"
        name: "{{ member }}"
        state: absent
