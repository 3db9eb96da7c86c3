---
# Simulates a reboot without the disk: the mount point exists and is empty.
- name: Stop etcd, and unmount the disk with its data
  hosts: "{{ unmounted | default('etcd') }}"
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

    - name: Move the data away
      ansible.builtin.command: mv /var/lib/etcd/data/member /root/disk
      args:
        creates: /root/disk
