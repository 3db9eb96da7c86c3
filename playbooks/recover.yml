---
# Recovers a cluster that has permanently lost quorum. See docs/guides/disaster-recovery.md.
- name: Recover the etcd cluster
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Recover
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: recover
        rolespec_validate: false
