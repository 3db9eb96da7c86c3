---
# Upgrades the members to `etcd_cluster_upgrade_to` one at a time, the leader last. See docs/guides/upgrade.md.
- name: Upgrade the etcd cluster
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Upgrade
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: upgrade
        rolespec_validate: false
