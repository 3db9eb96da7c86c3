---
- name: Deploy a cluster
  ansible.builtin.import_playbook: quorum.etcd.deploy

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Take a snapshot after the last write
  ansible.builtin.import_playbook: playbooks/take_snapshot.yml

- name: Verify that restoring over a live cluster or from a truncated snapshot is refused
  ansible.builtin.import_playbook: playbooks/refused.yml

- name: Simulate the loss of all hosts
  ansible.builtin.import_playbook: playbooks/lose_hosts.yml

- name: Restore in interrupted runs, and verify idempotence
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: ["--extra-vars=etcd_cluster_restore_from={{ folder }}/whole.db"]
    folder: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}"
    runs:
      - {playbook: quorum.etcd.restore, says: + etcd1  restore, arguments: [--check, --diff]}
      - {playbook: quorum.etcd.restore, killed_at: Activate the restored data}
      - {playbook: quorum.etcd.restore, killed_at: Wait until the started members}
      - {playbook: quorum.etcd.restore}
      - {playbook: quorum.etcd.restore, changes: false}
      - playbook: quorum.etcd.restore
        changes: false
        arguments: [-e, etcd_cluster_restore_again=false, -e, etcd_cluster_forget=etcd]

- name: Restore over the live cluster, which is backed up first
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    runs:
      - playbook: quorum.etcd.restore
        says: This run has backed up the cluster to {{ folder }}/backups/
        arguments:
          - --extra-vars={{ again | to_json }}
    folder: "{{ lookup('ansible.builtin.env', 'MOLECULE_EPHEMERAL_DIRECTORY') }}"
    again:
      etcd_cluster_restore_from: "{{ folder }}/whole.db"
      etcd_cluster_restore_again: once more
      etcd_cluster_forget: etcd
      etcd_cluster_backup_dir: "{{ folder }}/backups"
