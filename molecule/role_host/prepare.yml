---
- name: Create an existing account and simulate needrestart
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Create an etcd user with a custom home and shell
      ansible.builtin.command: useradd --system --home-dir /srv/etcd --shell /bin/sh etcd
      changed_when: true
      when: inventory_hostname == 'etcd1'

    - name: Create the needrestart directory
      ansible.builtin.file:
        path: /etc/needrestart/conf.d
        state: directory
        mode: "0755"

    - name: Write the needrestart configuration
      ansible.builtin.copy:
        content: ""
        dest: /etc/needrestart/needrestart.conf
        mode: "0644"
