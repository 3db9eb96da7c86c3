---
# Downgrades the members to `etcd_cluster_downgrade_to`, or cancels a downgrade. See docs/guides/downgrade.md.
- name: Downgrade the etcd cluster
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  tasks:
    - name: Downgrade
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: downgrade
        rolespec_validate: false
