---
# Replaces the member `etcd_cluster_member` with a new host, or rebuilds it. See docs/guides/members.md.
- name: Replace an etcd member
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Replace
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: replace
        rolespec_validate: false
