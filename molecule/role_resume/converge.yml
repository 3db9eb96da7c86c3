---
- name: Deploy a cluster of two, in runs that are killed
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: [--extra-vars=etcd_cluster_group=two]
    runs:
      - {playbook: quorum.etcd.deploy, killed_at: Stage and test}
      - {playbook: quorum.etcd.deploy, killed_at: Start}
      - {playbook: quorum.etcd.deploy, killed_at: Wait until}
      - {playbook: quorum.etcd.deploy}

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Join a third host, in runs that are killed
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    runs:
      - {playbook: quorum.etcd.deploy, killed_at: Make the planned moves}
      - {playbook: quorum.etcd.deploy, killed_at: Start}
      - {playbook: quorum.etcd.deploy, killed_at: Wait until}
      - {playbook: quorum.etcd.deploy}
