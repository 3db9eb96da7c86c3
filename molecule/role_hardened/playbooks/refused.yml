---
- name: Verify that the operation is refused
  hosts: localhost
  connection: local
  gather_facts: false
  tasks:
    - name: Deploy
      ansible.builtin.import_tasks: ../../shared/refused.yml
      vars:
        refused_playbook: quorum.etcd.deploy
