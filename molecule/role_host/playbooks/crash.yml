---
- name: Restore daemon-reload and crash one member
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Remove the systemctl wrapper
      ansible.builtin.file:
        path: /usr/local/bin/systemctl
        state: absent

    - name: Kill one member, and wait until systemd has started it again
      ansible.builtin.shell: |
        before=$(systemctl show --property NRestarts etcd)
        systemctl kill --signal KILL etcd
        until [ "$(systemctl show --property NRestarts etcd)" != "$before" ] && systemctl is-active --quiet etcd
        do sleep 0.2
        done
      changed_when: true
      timeout: 60
      when: inventory_hostname == 'etcd1'
