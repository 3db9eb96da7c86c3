---
# Shows the members with their roles, versions, database sizes and problems. See docs/guides/monitoring.md.
- name: Show the etcd cluster status
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Show the members
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: status
        rolespec_validate: false
