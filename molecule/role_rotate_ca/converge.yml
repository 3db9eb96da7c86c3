---
- name: Record the initial state
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Create the cluster with encrypted CA keys
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_ca_passphrase: Sesame-of-the-CAs
    # Backups use the member's certificate. The next deploy omits the schedule.
    etcd_cluster_backup_schedule: daily

- name: Fetch the writer's certificates
  ansible.builtin.import_playbook: ../shared/writer_certificates.yml

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_tls_writer.yml

- name: Record the original certificates
  ansible.builtin.import_playbook: ../shared/keep_certificates.yml
  vars:
    kept: first

- name: Check mode
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: &variables
      - --extra-vars=etcd_cluster_ca_passphrase=Sesame-of-the-CAs
      - --extra-vars=etcd_cluster_accept=variables_not_loaded
    runs:
      - {arguments: [--check, -e, etcd_cluster_rotate_ca=true], says: New CAs would be created}

- name: Verify that the certificates are unchanged
  ansible.builtin.import_playbook: ../shared/unchanged.yml
  vars:
    kept: first

- name: Trust both CAs and switch signing to the new one, in runs that are killed
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: *variables
    runs:
      # Killed at the restart of the first member.
      - {arguments: [-e, etcd_cluster_rotate_ca=true], killed_at: Restart etcd}
      - {playbook: quorum.etcd.deploy}
      - {arguments: [-e, etcd_cluster_rotate_ca=true], killed_at: after Replace and verify the certificates}
      - arguments: [--check, -e, etcd_cluster_rotate_ca=true]
        says: The keys and certificates of etcd2, etcd3 would be renewed
      - arguments: [-e, etcd_cluster_rotate_ca=true, -e, etcd_cluster_keep_old_ca=true]
        says: Both the old and the new CAs are trusted

- name: Fetch the writer's new certificates
  ansible.builtin.import_playbook: ../shared/writer_certificates.yml

- name: Drop the old CAs, in runs that are killed
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: *variables
    runs:
      - {arguments: [-e, etcd_cluster_rotate_ca=true], killed_at: Stage and test the changed files}
      - {arguments: [-e, etcd_cluster_rotate_ca=true], says: This run finished an earlier rotation}
