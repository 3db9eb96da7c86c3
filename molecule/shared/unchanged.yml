---
- name: Check that nothing was changed
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Compare with the recorded certificates
      ansible.builtin.command: diff --recursive /etc/etcd/pki /root/{{ kept }}
      changed_when: false
