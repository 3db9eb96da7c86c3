---
# Removes the member `etcd_cluster_member` and stops its etcd. See docs/guides/members.md.
- name: Remove an etcd member
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Remove
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: remove
        rolespec_validate: false
