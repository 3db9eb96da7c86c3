---
# Rotates the CAs under load. A run is killed in every stage.
- name: Record the starts
  ansible.builtin.import_playbook: ../shared/note_starts.yml

- name: Start a writer
  ansible.builtin.import_playbook: ../shared/role_tls_writer.yml

- name: Record the certificates
  ansible.builtin.import_playbook: ../shared/keep_certificates.yml
  vars:
    kept: first

- name: Trust both CAs and switch signing to the new one, in runs that are killed
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: &passphrase [--extra-vars=etcd_cluster_ca_passphrase=Sesame-of-the-CAs]
    runs:
      # Killed at the restart of the first member.
      - {arguments: [-e, etcd_cluster_rotate_ca=true], killed_at: Restart etcd}
      - {playbook: quorum.etcd.deploy}
      - {arguments: [-e, etcd_cluster_rotate_ca=true], killed_at: after Replace and verify the certificates}
      - arguments: [-e, etcd_cluster_rotate_ca=true, -e, etcd_cluster_keep_old_ca=true]
        says: Both the old and the new CAs are trusted

- name: Fetch the writer's new certificates
  ansible.builtin.import_playbook: ../shared/writer_certificates.yml

- name: Drop the old CAs, in runs that are killed
  ansible.builtin.import_playbook: ../shared/runs.yml
  vars:
    run_arguments: *passphrase
    runs:
      - {arguments: [-e, etcd_cluster_rotate_ca=true], killed_at: Stage and test the changed files}
      - {arguments: [-e, etcd_cluster_rotate_ca=true], says: This run finished an earlier rotation}
