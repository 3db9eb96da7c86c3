---
- name: Deploy without TLS
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_tls: false
    etcd_cluster_allow_plaintext: true

- name: Start a writer without TLS
  ansible.builtin.import_playbook: ../shared/role_writer.yml

- name: Migrate
  ansible.builtin.import_playbook: quorum.etcd.migrate_tls

- name: Move the clients
  ansible.builtin.import_playbook: playbooks/clients_move.yml

- name: Fetch the writer's certificates
  ansible.builtin.import_playbook: ../shared/writer_certificates.yml

- name: Start a writer over TLS
  ansible.builtin.import_playbook: ../shared/role_tls_writer.yml

# This run also encrypts the CA keys and issues the missing certificate.
- name: Disable plaintext access
  ansible.builtin.import_playbook: quorum.etcd.deploy
  vars:
    etcd_cluster_ca_passphrase: "Sesame-of-the-CAs"

- name: Migrate again (no changes expected)
  ansible.builtin.import_playbook: quorum.etcd.migrate_tls
