---
# Reboots the hosts one at a time, the leader last. See docs/guides/restart.md.
- name: Check that the inventory has the group
  ansible.builtin.import_playbook: common/check_group.yml

- name: Reboot the etcd hosts
  hosts: "{{ etcd_cluster_group | default('etcd') }}"
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Reboot
      ansible.builtin.include_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: reboot
