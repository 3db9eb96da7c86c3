---
# Lists deletions, or copies keys into the running cluster. See docs/guides/restore-keys.md.
- name: Restore keys in the etcd cluster
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Restore keys
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: restore_keys
        rolespec_validate: false
