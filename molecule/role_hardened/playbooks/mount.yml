---
- name: Start etcd as at boot
  hosts: etcd1
  gather_facts: false
  tasks:
    - name: Start etcd, which pulls in the mount unit
      ansible.builtin.systemd_service:
        name: etcd
        state: started

    - name: Verify that the disk is mounted
      ansible.builtin.command: mountpoint /srv/log
      changed_when: false
