---
# Simulates a run that is killed between writing the unit and `systemctl daemon-reload`.
- name: Make daemon-reload fail
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Install a systemctl wrapper
      ansible.builtin.copy:
        content: |
          #!/bin/sh
          [ "$1" != daemon-reload ] || exit 1
          exec /usr/bin/systemctl "$@"
        dest: /usr/local/bin/systemctl
        mode: "0755"

    - name: Stop one member
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped
      when: inventory_hostname == 'etcd3'
