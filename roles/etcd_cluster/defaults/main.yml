---
# Every variable is explained in meta/argument_specs.yml, which has the same defaults; a test holds them together.

# The group, and who is who in it
etcd_cluster_group: etcd
etcd_cluster_name: etcd
etcd_cluster_member_name: "{{ inventory_hostname }}"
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

# What may be done
etcd_cluster_remove_unlisted: false
etcd_cluster_wipe_stale_data: false
etcd_cluster_forget: ""
etcd_cluster_accept: []

# Whom the playbook `restart` is about; none named are all
etcd_cluster_members: []

# When the playbook `maintain` defragments a member, and whether it may drop the history of keys to make room
etcd_cluster_defrag_threshold: 50
etcd_cluster_defrag_min_size: 104857600
etcd_cluster_compact: true

# Where the playbook `downgrade` goes, or whether it cancels
etcd_cluster_downgrade_to: ""
etcd_cluster_downgrade_cancel: false

# Set where the playbook `restore` is to restore a snapshot once more
etcd_cluster_restore_again: ""

# The size limit for a snapshot unpacked from an archive, and consent to use a database without a checksum
etcd_cluster_restore_max_size: 16GiB
etcd_cluster_restore_skip_hash_check: false

# From whose data the playbook `recover` makes a new cluster; without a name it only proposes one
etcd_cluster_recover_from: ""
etcd_cluster_recover_database_only: false

# How far the playbook `rotate_certificates` goes. The deprecated names are undefined, so that their use is noticed.
etcd_cluster_rotate_ca: "{{ etcd_cluster_rotate_authorities | default(false) | string | trim | lower
  in etcd_cluster__true }}"
etcd_cluster_keep_old_ca: "{{ etcd_cluster_keep_old_authorities | default(false) | string | trim | lower
  in etcd_cluster__true }}"

# What the playbook `upgrade` may do besides
etcd_cluster_upgrade_take_snapshots: true

# Where etcd comes from
etcd_cluster_install_from: package
etcd_cluster_packages:
  - etcd-server
  - etcd-client
etcd_cluster_hold_packages: true
etcd_cluster_archive: ""
etcd_cluster_archive_checksum: ""
etcd_cluster_program_dir: "{{ '/usr/local/bin' if etcd_cluster_install_from == 'archive' else '/usr/bin' }}"

# How it runs
etcd_cluster_service: etcd
etcd_cluster_system_user: etcd
etcd_cluster_system_group: etcd
etcd_cluster_config_dir: /etc/etcd
etcd_cluster_data_dir: /var/lib/etcd/data
etcd_cluster_wal_dir: ""
etcd_cluster_preset: default
etcd_cluster_settings: {}
etcd_cluster_unit_settings: {}
etcd_cluster_manage_firewall: false

# TLS
etcd_cluster_tls: true
etcd_cluster_allow_plaintext: false
etcd_cluster_certificates: private_ca
etcd_cluster_ca_host: localhost
etcd_cluster_ca_dir: "{{ etcd_cluster__inventory_dirs[0] ~ '/etcd-ca/' ~ etcd_cluster_name
  if etcd_cluster__inventory_dirs | length == 1 else '' }}"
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

# Authentication
etcd_cluster_root_password: ""

# Backups: on the controller, and on the hosts if they take some by themselves
etcd_cluster_backup_dir: "{{ etcd_cluster__beside_inventory ~ '/etcd-backups/' ~ etcd_cluster_name
  if etcd_cluster__inventory_dirs | length == 1 else '' }}"
etcd_cluster_backup_before_change: true
etcd_cluster_backup_schedule: ""
etcd_cluster_backup_host_dir: "/var/backups/{{ etcd_cluster_service }}"
etcd_cluster_backup_keep: 7
etcd_cluster_backup_keep_days: 0
etcd_cluster_backup_rehearse: false
etcd_cluster_backup_offsite_command: []
etcd_cluster_backup_host_offsite_command: "{{ etcd_cluster_backup_offsite_command }}"
etcd_cluster_backup_offsite_timeout: 0

# An existing backup that the playbook `backup` rehearses instead of taking a new one
etcd_cluster_rehearse_from: ""

# Where the playbook `monitor` puts the files for Prometheus and Grafana
etcd_cluster_monitoring_dir: "{{ etcd_cluster__beside_inventory ~ '/etcd-monitoring'
  if etcd_cluster__inventory_dirs | length == 1 else '' }}"

# Patience, in seconds
etcd_cluster_request_timeout: 5
etcd_cluster_wait_timeout: 120
etcd_cluster_stall_timeout: 60
etcd_cluster_wait_for_run: 0

# How Ansible talks to the hosts: a variable of Ansible's own, so that the inventory can set it for the whole group
ansible_pipelining: true # noqa: var-naming[no-role-prefix]
