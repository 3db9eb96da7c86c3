---
# Shows what `deploy` would do. Changes nothing. See docs/guides/deploy.md.
- name: Plan the etcd deployment
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Plan
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: plan
        rolespec_validate: false
