---
- name: Write a key
  hosts: etcd1
  gather_facts: false
  tasks:
    - name: Write the key with etcdctl
      ansible.builtin.command: etcdctl put before the-certificates-expired
      environment: "{{ etcdctl_environment }}"
      changed_when: true

- name: Expire all certificates
  ansible.builtin.import_playbook: playbooks/expire.yml

- name: Preview the changes
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    runs:
      - {playbook: quorum.etcd.deploy, arguments: [--check], says: The cluster cannot be queried}

- name: Deploy
  ansible.builtin.import_playbook: quorum.etcd.deploy
