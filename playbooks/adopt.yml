---
# Takes over a cluster that another tool runs under systemd. See docs/guides/adopt.md.
- name: Adopt the etcd cluster
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Adopt
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: adopt
        rolespec_validate: false
