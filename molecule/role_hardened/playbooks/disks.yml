---
# Bind mounts simulate disks: etcd sees a mount point that it can neither remove nor rename.
- name: Mount the data and WAL disks
  hosts: etcd
  gather_facts: false
  tasks:
    - name: Create the backing directories
      ansible.builtin.file:
        path: "{{ item }}"
        state: directory
        mode: "0755"
      loop: [/disks/data/lost+found, /disks/log/lost+found]

    - name: Install the mount units
      ansible.builtin.copy:
        dest: /etc/systemd/system/srv-{{ item }}.mount
        content: |
          [Mount]
          What=/disks/{{ item }}
          Where=/srv/{{ item }}
          Type=none
          Options=bind
        mode: "0644"
      loop: [data, log]

    - name: Start the mount units
      ansible.builtin.systemd_service:
        name: srv-{{ item }}.mount
        state: started
        daemon_reload: true
      loop: [data, log]
