---
# Resets the hosts to their state before the deployment.
- name: Simulate the loss of all hosts
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Stop etcd
      ansible.builtin.systemd_service:
        name: etcd
        state: stopped

    - name: Delete the data, the configuration and the unit
      ansible.builtin.command: rm --recursive /var/lib/etcd/data /etc/etcd /etc/systemd/system/etcd.service
      changed_when: true

    - name: Reload systemd
      ansible.builtin.systemd_service:
        daemon_reload: true
