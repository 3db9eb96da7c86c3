---
# Stops the cluster and removes what the role has installed. See docs/guides/uninstall.md.
- name: Uninstall the etcd cluster
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Uninstall
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: uninstall
        rolespec_validate: false
