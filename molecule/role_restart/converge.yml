---
- name: Create the cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Deploy new settings
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_settings: &settings
      unsafe-no-fsync: true
      quota-backend-bytes: 4294967296

- name: Restart two members, and attempt concurrent runs
  ansible.builtin.import_playbook: playbooks/two_runs.yml
  vars:
    restart_variables:
      etcd_cluster_settings: *settings
      etcd_cluster_members: [etcd1, etcd3]
      # For `remove`, which must be refused.
      etcd_cluster_member: etcd2
