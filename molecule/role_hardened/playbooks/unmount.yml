---
- name: Unmount the WAL disk of one host
  hosts: etcd1
  gather_facts: false
  tasks:
    - name: Stop the mount unit, which stops etcd first
      ansible.builtin.systemd_service:
        name: srv-log.mount
        state: stopped

    - name: Verify that etcd is stopped
      ansible.builtin.command: pgrep -x etcd
      register: running
      changed_when: false
      failed_when: running.rc != 1
