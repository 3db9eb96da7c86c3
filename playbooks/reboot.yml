---
# Reboots the hosts one at a time, the leader last. See docs/guides/reboot.md.
- name: Reboot the etcd hosts
  hosts: "{{ etcd_cluster__play_hosts }}"
  vars_files: [common/vars.yml]
  strategy: ansible.builtin.linear
  gather_facts: false
  become: true
  any_errors_fatal: true
  tasks:
    - name: Reboot
      ansible.builtin.import_role:
        name: quorum.etcd.etcd_cluster
        tasks_from: reboot
        rolespec_validate: false
