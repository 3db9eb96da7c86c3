---
# Restarts the members one at a time, the leader last. See docs/guides/restart.md.
- name: Restart the etcd members
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Restart
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: restart
        rolespec_validate: false
