---
- name: Open the client port in ufw
  hosts: ufw
  gather_facts: false
  tasks:
    - name: Allow port 2379
      ansible.builtin.command: ufw allow 2379/tcp
      changed_when: true

- name: Open the client port in firewalld
  hosts: firewalld
  gather_facts: false
  tasks:
    - name: Allow port 2379
      ansible.builtin.command: firewall-cmd --add-port=2379/tcp
      changed_when: true
