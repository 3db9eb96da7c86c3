---
- name: Move a WAL into the data directory manually
  hosts: etcd2
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

    - name: Move the WAL
      ansible.builtin.command: mv /srv/log/wal /srv/data/member/wal
      args:
        removes: /srv/log/wal
