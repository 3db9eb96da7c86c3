---
# A play cannot use host variables to select its hosts, and Ansible reports success if no host matches.
- name: Check that the inventory has the group
  hosts: localhost
  connection: local
  gather_facts: false
  vars:
    etcd_cluster__hosts: "{{ groups[etcd_cluster_group | default('etcd')] | default([]) }}"
    etcd_cluster__named: >-
      {{ groups.all | default([]) | map('extract', hostvars) | map(attribute='etcd_cluster_group', default='')
         | select | unique | list }}
  tasks:
    - name: Check that the group has hosts
      ansible.builtin.fail:
        msg: >-
          The inventory has no hosts in the group {{ etcd_cluster_group | default('etcd') }}, so nothing was done.
          {{ 'It sets etcd_cluster_group for some hosts, but a playbook cannot select hosts by a host variable. Run'
             ~ ' it with -e etcd_cluster_group=' ~ etcd_cluster__named[0] ~ '.' if etcd_cluster__named
             else 'Add the etcd hosts to it, or name their group: -e etcd_cluster_group=NAME.' }}
      when: etcd_cluster__hosts | length == 0
