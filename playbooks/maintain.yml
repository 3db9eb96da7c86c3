---
# Frees database space, disarms alarms and defragments the members. See docs/guides/maintain.md.
- name: Maintain the etcd databases
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Maintain
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: maintain
        rolespec_validate: false
