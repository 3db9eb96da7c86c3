---
# What is left are hosts as new as on their first day.
- name: Lose all hosts
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

    - name: Delete all that was ever written there
      ansible.builtin.command: rm --recursive /var/lib/etcd/data /etc/etcd /etc/systemd/system/etcd.service
      changed_when: true

    - name: Make systemd forget the deleted unit
      ansible.builtin.systemd_service:
        daemon_reload: true
