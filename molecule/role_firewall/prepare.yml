---
- name: Install ufw
  hosts: ufw
  gather_facts: false
  tasks:
    - name: Install the package
      ansible.builtin.apt:
        name: ufw
        update_cache: true
        install_recommends: false
      register: installed
      # The external mirror can fail intermittently.
      until: installed is succeeded
      retries: 3
      delay: 5

    - name: Enable ufw and allow only SSH
      ansible.builtin.shell: ufw allow 22/tcp && ufw --force enable
      changed_when: true

- name: Install firewalld
  hosts: firewalld
  gather_facts: false
  tasks:
    # In an unprivileged container, systemd cannot apply the sandboxing of the packaged unit.
    - name: Install a unit without sandboxing
      ansible.builtin.copy:
        dest: /etc/systemd/system/firewalld.service
        content: |
          [Service]
          Type=dbus
          BusName=org.fedoraproject.FirewallD1
          ExecStart=/usr/sbin/firewalld --nofork --nopid
        mode: "0644"

    # firewalld would wait for polkit, which cannot start in the container either.
    - name: Mask polkit
      ansible.builtin.systemd_service:
        name: polkit.service
        masked: true

    - name: Install the package
      ansible.builtin.apt:
        name: firewalld
        update_cache: true
        install_recommends: false
      register: installed
      # The external mirror can fail intermittently.
      until: installed is succeeded
      retries: 3
      delay: 5

    # By default it allows only SSH.
    - name: Start firewalld
      ansible.builtin.systemd_service:
        name: firewalld
        state: started
        daemon_reload: true
