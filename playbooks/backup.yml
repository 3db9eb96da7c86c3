---
# Saves a verified snapshot on the controller. See docs/guides/backup-restore.md.
- name: Back up the etcd cluster
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Back up
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: backup
        rolespec_validate: false
