---
- name: Deploy a cluster of two, in runs that are killed
  ansible.builtin.import_playbook: playbooks/killed.yml
  vars:
    killed_group: two

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Join a third host, in runs that are killed
  ansible.builtin.import_playbook: playbooks/killed.yml
  vars:
    killed_group: three

- name: Create another cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_group: other

- name: Verify that a group that spans two clusters is refused
  ansible.builtin.import_playbook: playbooks/mixed.yml
