---
# etcd 3.4 writes each health check to its WAL, where 3.6 would replay it.
- name: Check the health of each member
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Request /health
      ansible.builtin.uri:
        url: "http://{{ etcd_address }}:2379/health"
