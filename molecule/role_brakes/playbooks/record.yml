---
- name: Record the settings and the unit of every host
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Record the checksums
      ansible.builtin.shell: sha256sum /etc/etcd/* /etc/systemd/system/etcd.service > /root/before
      changed_when: true
