---
# meta/argument_specs.yml documents these variables. A test checks that its defaults match.

# Hosts and addresses
etcd_cluster_group: etcd
etcd_cluster_name: etcd
etcd_cluster_member_name: "{{ inventory_hostname }}"
etcd_cluster_network: ""
etcd_cluster_address: "{{ etcd_cluster__default_address }}"
etcd_cluster_peer_port: 2380
etcd_cluster_client_port: 2379
etcd_cluster_peer_urls: "{{ [etcd_cluster__scheme ~ '://' ~ etcd_cluster__address ~ ':' ~ etcd_cluster_peer_port] }}"
etcd_cluster_client_urls: "{{ [etcd_cluster__scheme ~ '://' ~ etcd_cluster__address ~ ':'
  ~ etcd_cluster_client_port] }}"
etcd_cluster_listen_peer_urls: "{{ etcd_cluster_peer_urls }}"
etcd_cluster_listen_client_urls: "{{ ([etcd_cluster_client_urls] | flatten
  + [etcd_cluster__scheme ~ '://' ~ etcd_cluster__loopback ~ ':' ~ etcd_cluster_client_port]) | unique }}"
etcd_cluster_metrics_urls: []
etcd_cluster_endpoints: []

# Confirmations
etcd_cluster_remove_unlisted: false
etcd_cluster_wipe_stale_data: false
etcd_cluster_forget: ""
etcd_cluster_accept: []

# restart and reboot: an empty list means all members
etcd_cluster_members: []

# reboot
etcd_cluster_before_reboot_tasks: ""
etcd_cluster_after_reboot_tasks: ""
etcd_cluster_reboot_options: {}

# check
etcd_cluster_check_hashes: auto

# Maintenance
etcd_cluster_maintain_schedule: ""
etcd_cluster_defrag_threshold: 50
etcd_cluster_defrag_min_size: 104857600
etcd_cluster_compact: true

# downgrade
etcd_cluster_downgrade_to: "{{ etcd_cluster_version }}"
etcd_cluster_downgrade_cancel: false

# restore: a new label restores the same snapshot again
etcd_cluster_restore_again: ""

# restore: archives and copied databases
etcd_cluster_restore_max_size: 16GiB
etcd_cluster_restore_skip_hash_check: false

# recover: without a member name, it only proposes one
etcd_cluster_recover_from: ""
etcd_cluster_recover_database_only: false

# rotate_certificates
etcd_cluster_rotate_ca: false
etcd_cluster_keep_old_ca: false
etcd_cluster_pause_rotation: false

# upgrade
etcd_cluster_upgrade_to: "{{ etcd_cluster_version }}"
etcd_cluster_upgrade_take_snapshots: true

# Installation
etcd_cluster_version: ""
etcd_cluster_mirror: https://github.com/etcd-io/etcd/releases/download
etcd_cluster_download_dir: ~/.cache/quorum.etcd
etcd_cluster_install_from: "{{ 'archive' if etcd_cluster_version else 'package' }}"
# Unless this is set, the role uses the names of the host's distribution.
etcd_cluster_packages:
  - etcd-server
  - etcd-client
etcd_cluster_hold_packages: true
etcd_cluster_archive: ""
etcd_cluster_archive_checksum: ""
etcd_cluster_program_dir: "{{ '/usr/local/bin' if etcd_cluster_install_from == 'archive' else '/usr/bin' }}"

# Service
etcd_cluster_service: etcd
etcd_cluster_system_user: etcd
etcd_cluster_system_group: etcd
etcd_cluster_config_dir: /etc/etcd
etcd_cluster_data_dir: /var/lib/etcd/data
etcd_cluster_wal_dir: ""
etcd_cluster_preset: default
etcd_cluster_settings: {}
etcd_cluster_unit_settings: {}
etcd_cluster_sandbox: true
etcd_cluster_manage_firewall: false

# TLS
etcd_cluster_tls: true
etcd_cluster_allow_plaintext: false
etcd_cluster_certificates: private_ca
etcd_cluster_ca_host: localhost
etcd_cluster_ca_dir: "{{ etcd_cluster__default_ca_dir if etcd_cluster__inventory_dirs | length == 1 else '' }}"
etcd_cluster_ca_passphrase: ""
etcd_cluster_ca_days: 3650
etcd_cluster_certificate_days: 365
etcd_cluster_renew_before_days: 30
etcd_cluster_certificate_names: []
etcd_cluster_ca_cert: ""
etcd_cluster_server_cert: ""
etcd_cluster_server_key: ""
etcd_cluster_client_cert: ""
etcd_cluster_client_key: ""
etcd_cluster_peer_ca_cert: "{{ etcd_cluster_ca_cert }}"
etcd_cluster_peer_cert: "{{ etcd_cluster_server_cert }}"
etcd_cluster_peer_key: "{{ etcd_cluster_server_key }}"

# The client certificate with which the role connects: files on the hosts
etcd_cluster_host_ca_cert: ""
etcd_cluster_host_client_cert: ""
etcd_cluster_host_client_key: ""
etcd_cluster_validate_certs: true

# Authentication
etcd_cluster_root_password: ""
etcd_cluster_previous_root_password: ""

# Clients
etcd_cluster_clients: []

# Backups
etcd_cluster_backup_dir: "{{ etcd_cluster__beside_inventory ~ '/etcd-backups/' ~ etcd_cluster_name
  if etcd_cluster__inventory_dirs | length == 1 else '' }}"
etcd_cluster_backup_before_change: true
etcd_cluster_backup_schedule: ""
etcd_cluster_backup_wal_interval: 0
etcd_cluster_backup_host_dir: "/var/backups/{{ etcd_cluster_service }}"
etcd_cluster_backup_keep: null
etcd_cluster_backup_keep_days: 0
etcd_cluster_backup_rehearse: false
etcd_cluster_backup_offsite_command: []
etcd_cluster_backup_host_offsite_command: "{{ etcd_cluster_backup_offsite_command }}"
etcd_cluster_backup_offsite_timeout: 0
# A template, because a literal [] is the request to turn encryption off.
etcd_cluster_backup_recipients: "{{ [] }}"
etcd_cluster_backup_identity: ""

# backup: an existing file to test instead of taking a new backup
etcd_cluster_rehearse_from: ""

# restore: the snapshot, and the last Raft index to apply to it from a member's WAL
etcd_cluster_restore_from: ""
etcd_cluster_restore_until: ""

# restore_keys: a revision in the snapshot's own history
etcd_cluster_restore_revision: ""

# Metrics for node_exporter
etcd_cluster_textfile_dir: ""

# monitor
etcd_cluster_monitoring_dir: "{{ etcd_cluster__beside_inventory ~ '/etcd-monitoring'
  if etcd_cluster__inventory_dirs | length == 1 else '' }}"

# Timeouts, in seconds
etcd_cluster_request_timeout: 5
etcd_cluster_wait_timeout: 120
etcd_cluster_stall_timeout: 60
etcd_cluster_wait_for_run: 0
