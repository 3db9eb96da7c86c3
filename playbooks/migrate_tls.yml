---
# Enables TLS on a running cluster. See docs/guides/tls.md.
- name: Migrate the etcd cluster to TLS
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Migrate
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: migrate_tls
        rolespec_validate: false
