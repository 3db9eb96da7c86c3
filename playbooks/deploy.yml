---
# Deploys an etcd cluster, or updates it to match the inventory. See docs/guides/deploy.md.
- name: Deploy the etcd cluster
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Deploy
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        rolespec_validate: false
