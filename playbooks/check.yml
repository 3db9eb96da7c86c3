---
# Exits with code 2 if the cluster needs attention. Changes nothing. See docs/guides/monitoring.md.
- name: Check the etcd cluster
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Check
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: check
        rolespec_validate: false
