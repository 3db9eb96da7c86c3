---
# No variable has `choices`: Ansible would reject another letter case before the role parses the value.
# The README's tables are generated from this file, with the first paragraph of each description.
# No secret has no_log, with which ansible-core before 2.19 rejects !vault. The validation prints no string option.
argument_specs:
  main:
    short_description: Deploy and maintain an etcd cluster on a host group
    description:
      - Makes the hosts of a group the members of one etcd cluster, with TLS and systemd.
      - The role plans from the observed state of the hosts and the cluster. It bootstraps the cluster, adds, removes
        and replaces members, and applies new settings. It changes one member at a time and checks quorum first.
        O(etcd_cluster_accept) can override that check.
      - In check mode it prints the plan and changes nothing.
      - The variables of this entry point also apply to all others, which list only their own.
    author:
      - The quorum.etcd founders
    version_added: 0.1.0
    options:
      etcd_cluster_group:
        description:
          - Inventory group of the cluster's hosts.
          - The role runs on all of them at once.
        type: str
        default: etcd
      etcd_cluster_name:
        description:
          - Cluster name. It must be unique in the inventory, because clusters with the same name share their CAs.
          - It is the C(--initial-cluster-token) of a new cluster, and part of the default O(etcd_cluster_ca_dir).
          - The hosts remember it, and a run with another name is refused.
        type: str
        default: etcd
      etcd_cluster_member_name:
        description:
          - Name of the host's member. Do not change it after deployment.
        type: str
        default: "{{ inventory_hostname }}"
      etcd_cluster_network:
        description:
          - Subnet, such as V(10.0.0.0/24), or name of the interface on which new members get their address.
          - It does not move an existing member, and O(etcd_cluster_address) overrides it.
          - Of several addresses, the role prefers C(ansible_host), then primary addresses, then IPv4. It refuses a host
            with no such address, or with several equally good ones.
        type: str
        default: ""
      etcd_cluster_address:
        description:
          - Address at which members and clients reach the host.
          - By default, an existing member keeps its IP address while its host still has it.
          - A new member uses its address on O(etcd_cluster_network), or else on the network of the existing members.
          - In a new cluster without that variable, it uses C(ansible_host), or the inventory name, if that is one of
            the host's IP addresses other than loopback or link-local. Otherwise it uses the address of the default
            route, IPv4 before IPv6.
          - With a DNS name, also set O(etcd_cluster_listen_peer_urls) and O(etcd_cluster_listen_client_urls).
        type: str
        default: "{{ etcd_cluster__default_address }}"
      etcd_cluster_peer_port:
        description:
          - Port for peer traffic.
        type: int
        default: 2380
      etcd_cluster_client_port:
        description:
          - Port for client traffic.
        type: int
        default: 2379
      etcd_cluster_peer_urls:
        description:
          - Advertised peer URLs.
        type: list
        elements: str
        default: "{{ [etcd_cluster__scheme ~ '://' ~ etcd_cluster__address ~ ':' ~ etcd_cluster_peer_port] }}"
      etcd_cluster_client_urls:
        description:
          - Advertised client URLs.
          - The role queries the cluster at the client URLs of all hosts.
        type: list
        elements: str
        default: "{{ [etcd_cluster__scheme ~ '://' ~ etcd_cluster__address ~ ':'
          ~ etcd_cluster_client_port] }}"
      etcd_cluster_listen_peer_urls:
        description:
          - URLs to listen on for peers. etcd requires IP addresses.
        type: list
        elements: str
        default: "{{ etcd_cluster_peer_urls }}"
      etcd_cluster_listen_client_urls:
        description:
          - URLs to listen on for clients. etcd requires IP addresses.
        type: list
        elements: str
        default: "{{ ([etcd_cluster_client_urls] | flatten
          + [etcd_cluster__scheme ~ '://' ~ etcd_cluster__loopback ~ ':' ~ etcd_cluster_client_port]) | unique }}"
      etcd_cluster_metrics_urls:
        description:
          - Additional URLs for C(/metrics) and C(/health), such as V(http://0.0.0.0:2381).
          - etcd requires IP addresses. An C(http) URL needs no client certificate, unlike client URLs with TLS. Metrics
            contain no keys or values.
        type: list
        elements: str
        default: []
      etcd_cluster_endpoints:
        description:
          - Additional client URLs to query, such as those of members outside the group.
          - A new cluster is bootstrapped only if nothing listens there.
        type: list
        elements: str
        default: []
      etcd_cluster_remove_unlisted:
        description:
          - Whether to remove members that have no host in the group.
          - Otherwise they cause a warning.
        type: bool
        default: false
      etcd_cluster_wipe_stale_data:
        description:
          - Whether to wipe data directories that belong to no current member, or those of all members in C(uninstall).
          - Set it for one run, with C(--extra-vars). A deployment wipes nothing while no member responds, because the
            member list is needed to identify stale data.
          - Data that may be the only copy is backed up or set aside first.
        type: bool
        default: false
      etcd_cluster_forget:
        description:
          - Set to the cluster name to abandon that cluster, either to uninstall it or to allow a new one on its hosts.
          - Set it for one run, with C(--extra-vars).
        type: str
        default: ''
      etcd_cluster_accept:
        description:
          - Refusal codes to override.
          - See the O(quorum.etcd.etcd_member#module:accept) option of M(quorum.etcd.etcd_member).
        type: list
        elements: str
        default: []
      etcd_cluster_version:
        description:
          - The etcd release to install, such as V(3.6.18).
          - C(quorum.etcd.deploy) installs it on new hosts, and only reports members that run another version.
            C(quorum.etcd.upgrade) and C(quorum.etcd.downgrade) move the cluster to it.
        type: str
        default: ""
      etcd_cluster_mirror:
        description:
          - URL or directory from which the controller gets the release archives and C(SHA256SUMS).
          - The files of a release are in a subdirectory such as C(v3.6.18). A directory may also hold them directly.
        type: str
        default: https://github.com/etcd-io/etcd/releases/download
      etcd_cluster_download_dir:
        description:
          - Directory on the controller that keeps downloaded archives.
        type: str
        default: ~/.cache/quorum.etcd
      etcd_cluster_install_from:
        description:
          - Source of the etcd binary, V(package), V(archive) or V(present).
          - V(package) installs O(etcd_cluster_packages), V(archive) installs O(etcd_cluster_archive) or else the
            release O(etcd_cluster_version), and V(present) uses the binary in O(etcd_cluster_program_dir).
          - An existing binary is not replaced. Use the C(quorum.etcd.upgrade) playbook for that.
        type: str
        default: "{{ 'archive' if etcd_cluster_version else 'package' }}"
      etcd_cluster_packages:
        description:
          - Distribution packages to install.
          - Unless this is set, a host outside the Debian family gets the packages of its own family.
        type: list
        elements: str
        default:
          - etcd-server
          - etcd-client
      etcd_cluster_hold_packages:
        description:
          - Whether to prevent unattended upgrades and restarts, which could stop all members at once.
          - With O(etcd_cluster_install_from=package), the package manager holds the packages; C(quorum.etcd.upgrade)
            still upgrades them. needrestart skips etcd.
          - V(false) does not release existing holds.
        type: bool
        default: true
      etcd_cluster_archive:
        description:
          - Release archive, as a path on the controller or as a URL.
        type: str
        default: ""
      etcd_cluster_archive_checksum:
        description:
          - Checksum of the archive, such as V(sha256:0123...). Required with O(etcd_cluster_archive).
          - For the release O(etcd_cluster_version), it is used instead of the mirror's C(SHA256SUMS).
        type: str
        default: ""
      etcd_cluster_program_dir:
        description:
          - Directory of the etcd binaries.
          - An installation from an archive creates it.
          - If this is not set and O(etcd_cluster_version) is, a member keeps its directory until its version changes.
        type: str
        default: "{{ '/usr/local/bin' if etcd_cluster_install_from == 'archive' else '/usr/bin' }}"
      etcd_cluster_service:
        description:
          - Name of the systemd unit.
        type: str
        default: etcd
      etcd_cluster_system_user:
        description:
          - Service user.
          - It is created if missing, and never modified.
        type: str
        default: etcd
      etcd_cluster_system_group:
        description:
          - Service group.
          - It is created if missing.
        type: str
        default: etcd
      etcd_cluster_config_dir:
        description:
          - Directory for settings and certificates.
        type: str
        default: /etc/etcd
      etcd_cluster_data_dir:
        description:
          - Data directory. It can be a mount point.
        type: str
        default: /var/lib/etcd/data
      etcd_cluster_wal_dir:
        description:
          - Parent of the C(wal) directory, for a write-ahead log (WAL) on a separate disk.
          - It can be a mount point. If empty, the WAL is in the data directory.
        type: str
        default: ""
      etcd_cluster_preset:
        description:
          - Set of etcd settings, V(default), V(ssd), V(wan) or V(small).
          - V(default) keeps etcd's defaults. V(ssd) suits large databases on fast disks, V(wan) high-latency networks,
            and V(small) hosts with little memory and disk space. See C(docs/reference/configuration.md).
        type: str
        default: default
      etcd_cluster_settings:
        description:
          - Additional etcd flags, such as V(quota-backend-bytes). They override the preset.
          - Flags that the etcd version lacks or that the role manages are refused.
        type: dict
        default: {}
      etcd_cluster_unit_settings:
        description:
          - Additional C([Service]) settings, such as V(MemoryMax). Put those of other sections under the keys V(Unit)
            and V(Install).
          - A list becomes one line per item.
        type: dict
        default: {}
      etcd_cluster_sandbox:
        description:
          - Whether the unit restricts the file system, capabilities and system calls of etcd.
          - The playbook C(adopt) sets it to V(false), so that the unit keeps exactly its own restrictions.
        type: bool
        default: true
        version_added: 0.2.0
      etcd_cluster_manage_firewall:
        description:
          - Whether to open the listen ports for all sources in an active firewalld or ufw.
          - With firewalld, the role uses the default zone. It never closes ports.
        type: bool
        default: false
      etcd_cluster_tls:
        description:
          - Whether peers and clients use TLS, and must present certificates.
        type: bool
        default: true
      etcd_cluster_allow_plaintext:
        description:
          - Whether etcd may listen without TLS on non-loopback addresses.
          - This exposes the data to reads and writes from the network.
        type: bool
        default: false
      etcd_cluster_certificates:
        description:
          - Source of the certificates, V(private_ca), V(given) or V(host).
          - V(private_ca) creates one CA for clients and one for peers. Signing requires the cryptography package on
            O(etcd_cluster_ca_host). If it is missing, the run stops before any change.
          - V(given) installs certificates that you provide as files on the controller.
          - V(host) uses files on each host that something else maintains. The role verifies them and reports their
            expiry, but never writes them.
        type: str
        default: private_ca
      etcd_cluster_ca_host:
        description:
          - Inventory host that stores the private CAs, or V(localhost) for the controller.
        type: str
        default: localhost
      etcd_cluster_ca_dir:
        description:
          - Absolute path of the private CAs on that host. Back it up, because new hosts and renewals need its keys.
          - The default is C(etcd-ca/<cluster name>) next to the inventory. There is no default without an inventory
            file, or if the group's hosts come from inventories in several directories.
          - An existing directory with the CAs that the members trust is found however the inventory is given. If
            another cluster has the same default, the name gets a suffix, as in C(etcd-ca/etcd@prod).
        type: str
        default: "{{ etcd_cluster__default_ca_dir if etcd_cluster__inventory_dirs | length == 1 else '' }}"
      etcd_cluster_ca_passphrase:
        description:
          - Passphrase for the private CA keys, at least 8 characters. Keep it in a vault.
          - The next run also encrypts existing keys.
        type: str
        default: ""
      etcd_cluster_ca_days:
        description:
          - Validity of new CAs, in days.
        type: int
        default: 3650
      etcd_cluster_certificate_days:
        description:
          - Validity of new certificates, in days.
        type: int
        default: 365
      etcd_cluster_renew_before_days:
        description:
          - Certificates that expire within this many days are renewed, without a restart.
          - C(status) and C(check) report certificates and CAs that expire within this period.
        type: int
        default: 30
      etcd_cluster_certificate_names:
        description:
          - Additional subject alternative names, such as a load balancer's name or address.
        type: list
        elements: str
        default: []
      etcd_cluster_ca_cert:
        description:
          - With O(etcd_cluster_certificates=given), the CA bundle for client traffic, as a file on the controller.
            With O(etcd_cluster_certificates=host), this and the other certificates and keys are absolute paths on the
            host.
        type: str
        default: ""
      etcd_cluster_server_cert:
        description:
          - Server certificate, valid for the host's names, C(serverAuth) and C(clientAuth).
        type: str
        default: ""
      etcd_cluster_server_key:
        description:
          - Private key of O(etcd_cluster_server_cert).
        type: str
        default: ""
      etcd_cluster_client_cert:
        description:
          - Administrator certificate, valid for C(clientAuth) and without a common name.
        type: str
        default: ""
      etcd_cluster_client_key:
        description:
          - Private key of O(etcd_cluster_client_cert).
        type: str
        default: ""
      etcd_cluster_peer_ca_cert:
        description:
          - CA bundle for peer traffic.
        type: str
        default: "{{ etcd_cluster_ca_cert }}"
      etcd_cluster_peer_cert:
        description:
          - Peer certificate, valid for the host's names, C(serverAuth) and C(clientAuth).
        type: str
        default: "{{ etcd_cluster_server_cert }}"
      etcd_cluster_peer_key:
        description:
          - Private key of O(etcd_cluster_peer_cert).
        type: str
        default: "{{ etcd_cluster_server_key }}"
      etcd_cluster_host_ca_cert:
        description:
          - File on each host with the CA that signed the members' certificates.
          - By default, the role uses its own, or the one that it discovers for another tool's cluster.
        type: str
        default: ""
      etcd_cluster_host_client_cert:
        description:
          - File on each host with the client certificate that the role connects with.
          - By default, the role uses its own, or the one that it discovers for another tool's cluster.
        type: str
        default: ""
      etcd_cluster_host_client_key:
        description:
          - File on each host with the private key of O(etcd_cluster_host_client_cert).
        type: str
        default: ""
      etcd_cluster_validate_certs:
        description:
          - Whether the role verifies the members' certificates when it connects.
          - Disable it only for members with C(auto-tls), on a trusted network.
        type: bool
        default: true
      etcd_cluster_root_password:
        description:
          - Password of etcd's root user. Setting it enables authentication at the end of the run.
          - This requires V(would_lock_out_clients) in O(etcd_cluster_accept) if the cluster was ever written to, and
            V(root_password_unknown) if the root user exists.
          - Keep it in a vault, and quote it if it looks like a number. Scheduled backups store it in C(backup.conf) on
            each host, with mode 0600.
        type: str
        default: ""
      etcd_cluster_previous_root_password:
        description:
          - The root password that the cluster or a snapshot still has. C(deploy) changes it to
            O(etcd_cluster_root_password).
          - It is used only if etcd rejects O(etcd_cluster_root_password), and is never written to the hosts.
        type: str
        default: ""
        version_added: 0.3.0
      etcd_cluster_clients:
        description:
          - List of the clients that get a certificate, the CA bundle and the current endpoints from the role.
          - Each has a C(name), C(hosts) (inventory groups or hosts) and C(dest), the directory for its files.
          - Optional keys are C(owner), C(type) (V(generic), V(kube-apiserver) or V(patroni)), C(reload_command),
            C(health_command), C(manifest) for a kube-apiserver static pod, and C(prefixes) and C(password) for its
            etcd user.
        type: raw
        default: []
        version_added: 0.2.0
      etcd_cluster_backup_dir:
        description:
          - Backup directory on the controller.
          - Backups contain all keys and values, so only their owner can read them.
          - The default is C(etcd-backups/<cluster name>) next to the inventory. There is no default without an
            inventory file, or if the group's hosts come from inventories in several directories.
        type: str
        default: "{{ etcd_cluster__beside_inventory ~ '/etcd-backups/' ~ etcd_cluster_name
          if etcd_cluster__inventory_dirs | length == 1 else '' }}"
      etcd_cluster_backup_before_change:
        description:
          - Whether to take a backup before an upgrade, downgrade, restore, CA rotation, adoption or C(uninstall).
          - It is saved in O(etcd_cluster_backup_dir). If it fails, nothing is changed.
          - A restore of a cluster that has no quorum or is damaged only warns, and keeps the old data on the hosts.
        type: bool
        default: true
      etcd_cluster_backup_schedule:
        description:
          - Schedule for backups on the hosts, as a systemd calendar expression such as V(daily).
          - Each host takes its own backup after a random delay of up to ten minutes. An empty value disables the
            schedule. See C(man systemd.time).
        type: str
        default: ""
      etcd_cluster_backup_wal_interval:
        description:
          - Seconds between the increments of the WAL archive, at least V(10). V(0) turns the archive off.
          - Each host saves its newly committed writes beside its scheduled backups, with the same encryption and
            off-site command. Requires O(etcd_cluster_backup_schedule).
        type: int
        default: 0
        version_added: 0.6.0
      etcd_cluster_backup_host_dir:
        description:
          - Directory for scheduled backups. Do not share it between hosts.
        type: str
        default: "/var/backups/{{ etcd_cluster_service }}"
      etcd_cluster_backup_keep:
        description:
          - Number of backups to keep on the controller and on each host. A host also keeps the first backup of each of
            that many days, up to 7.
          - Without this and O(etcd_cluster_backup_keep_days), the controller keeps all. A host then keeps 7 and those
            of the last hour, or fewer if etcd needs the disk space, and always those that the last values would keep.
        type: int
        default: null
      etcd_cluster_backup_keep_days:
        description:
          - Maximum backup age in days, or V(0) for no limit. The newest backup is always kept.
          - Without O(etcd_cluster_backup_keep), all backups of these days are kept.
        type: int
        default: 0
      etcd_cluster_backup_rehearse:
        description:
          - Whether to test each new backup by starting a temporary etcd on it. If that fails, no old backup is deleted.
        type: bool
        default: false
      etcd_cluster_backup_offsite_command:
        description:
          - Command and arguments to run after each verified backup.
          - It runs without a shell, on the machine that stores the backup. C({path}) and C({name}) expand to the
            backup's path and file name. The command must have C({path}), and upload only that file.
          - It needs O(etcd_cluster_backup_recipients), or a literal V([]) there to upload plaintext.
        type: list
        elements: str
        default: []
      etcd_cluster_backup_host_offsite_command:
        description:
          - Off-site command for scheduled backups.
        type: list
        elements: str
        default: "{{ etcd_cluster_backup_offsite_command }}"
      etcd_cluster_backup_offsite_timeout:
        description:
          - Timeout for the off-site command, in seconds. V(0) means 600 plus one per MiB.
        type: int
        default: 0
      etcd_cluster_backup_recipients:
        description:
          - Public keys for which C(age) encrypts every backup on the controller and off-site.
          - The controller needs C(age), and so do hosts with an off-site command. Backups on a host stay plain.
          - Each item is an age or SSH public key, or the content of a recipients file.
          - With an off-site command, or once a cluster encrypts, only a literal V([]) that you set gives plaintext.
            With a blank or missing value, runs that would store a backup or write the backup timer are then refused.
        type: list
        elements: str
        default: []
        version_added: 0.4.0
      etcd_cluster_backup_identity:
        description:
          - File on the controller with the private key that decrypts backups for restores and rehearsals.
          - It may be encrypted with Ansible Vault. No host receives it.
        type: str
        default: ""
        version_added: 0.4.0
      etcd_cluster_maintain_schedule:
        description:
          - Schedule for maintenance from the hosts, as a systemd calendar expression such as V(weekly).
          - The timers apply the rules of C(maintain). An empty value removes them.
        type: str
        default: ""
        version_added: 0.2.0
      etcd_cluster_defrag_threshold:
        description:
          - Percentage of unused database space above which a member is defragmented.
        type: int
        default: 50
      etcd_cluster_defrag_min_size:
        description:
          - Minimum database size for defragmentation, in bytes or as a size such as V(100MiB).
        type: raw
        default: 104857600
      etcd_cluster_compact:
        description:
          - Whether to compact the key history if a database exceeds 90% of its quota.
          - Every key keeps its newest value.
        type: bool
        default: true
      etcd_cluster_textfile_dir:
        description:
          - Directory of node_exporter's textfile collector, such as V(/var/lib/prometheus/node-exporter).
          - Each host writes metrics about certificates, backups, maintenance and alarms there every minute. An empty
            value removes them.
        type: str
        default: ""
        version_added: 0.2.0
      etcd_cluster_request_timeout:
        description:
          - Timeout for one request to a member, in seconds.
        type: int
        default: 5
      etcd_cluster_wait_timeout:
        description:
          - Maximum wait for temporary conditions in each step, in seconds.
        type: int
        default: 120
      etcd_cluster_stall_timeout:
        description:
          - Seconds without progress after which a join or a backup transfer fails.
        type: int
        default: 60
      etcd_cluster_wait_for_run:
        description:
          - Seconds to wait for a concurrent run before refusing.
        type: int
        default: 0

  plan:
    short_description: Show the plan of a deploy
    description:
      - Shows the plan of the entry point C(main), and changes nothing. Playbook C(quorum.etcd.plan).
    author:
      - The quorum.etcd founders
    version_added: 0.1.0

  adopt:
    short_description: Take over a cluster that another tool runs under systemd
    description:
      - Discovers the members' configuration, saves it as inventory variables, takes a backup, and converts one member
        at a time to the role's unit. IDs, data, settings and the CA are kept.
      - In check mode it prints the variables and the plan, and changes nothing.
    author:
      - The quorum.etcd founders
    version_added: 0.2.0

  status:
    short_description: Show the members of the cluster as a table
    description:
      - Shows members, roles, versions, database sizes, lag, alarms, quorum and problems. Playbook
        C(quorum.etcd.status).
      - It also works with unreachable hosts and without quorum.
    author:
      - The quorum.etcd founders
    version_added: 0.1.0

  check:
    short_description: Fail if the cluster needs attention
    description:
      - Fails with a list of problems, such as a failed member, quorum loss, an alarm, or a certificate or CA that
        expires within C(etcd_cluster_renew_before_days). It changes nothing. Playbook C(quorum.etcd.check).
      - It also works with unreachable hosts and without quorum.
    author:
      - The quorum.etcd founders
    version_added: 0.1.0
    options:
      etcd_cluster_check_hashes:
        description:
          - Whether to compare digests of the members' keys and values. V(false) compares only the revisions.
          - If the run cannot read a member's database, etcd hashes it, which pauses writes. V(auto) allows that up to
            16 MiB, and V(true) at any size.
        type: raw
        default: auto
        version_added: 0.2.0

  backup:
    short_description: Back up the cluster to the controller
    description:
      - Takes and verifies a snapshot, copies it to C(etcd_cluster_backup_dir), verifies the copy, and deletes old
        backups. Playbook C(quorum.etcd.backup).
      - It also works with unreachable hosts, and without quorum unless authentication is enabled. Check mode takes no
        backup.
    author:
      - The quorum.etcd founders
    version_added: 0.1.0
    options:
      etcd_cluster_rehearse_from:
        description:
          - Existing backup on the controller to test, instead of taking a new one.
        type: str
        default: ""

  monitor:
    short_description: Write the files for Prometheus and Grafana
    description:
      - Writes the targets of the cluster, alert rules and a dashboard to O(etcd_cluster_monitoring_dir) on the
        controller. It contacts no member. Playbook C(quorum.etcd.monitor).
    author:
      - The quorum.etcd founders
    version_added: 0.2.0
    options:
      etcd_cluster_monitoring_dir:
        description:
          - Output directory on the controller. Clusters can share it.
          - The default is C(etcd-monitoring) next to the inventory. There is no default without an inventory file, or
            if the group's hosts come from inventories in several directories.
        type: str
        default: "{{ etcd_cluster__beside_inventory ~ '/etcd-monitoring'
          if etcd_cluster__inventory_dirs | length == 1 else '' }}"

  restart:
    short_description: Restart the members one at a time
    description:
      - Restarts each member if the others keep quorum. The leader is last, after a leadership transfer. Playbook
        C(quorum.etcd.restart).
    author:
      - The quorum.etcd founders
    version_added: 0.1.0
    options:
      etcd_cluster_members: &members
        description:
          - Names of the members to restart or reboot. An empty list means all.
        type: list
        elements: str
        default: []

  reboot:
    short_description: Reboot the hosts one at a time
    description:
      - Reboots each host if the other members keep quorum, and waits until its member is healthy. The leader is last,
        after a leadership transfer. Playbook C(quorum.etcd.reboot).
    author:
      - The quorum.etcd founders
    version_added: 0.2.0
    options:
      etcd_cluster_members: *members
      etcd_cluster_before_reboot_tasks:
        description:
          - File of tasks to run on each host before its reboot, for example to drain it or to install updates.
        type: str
        default: ""
      etcd_cluster_after_reboot_tasks:
        description:
          - File of tasks to run on each host once its member is healthy again.
        type: str
        default: ""
      etcd_cluster_reboot_options:
        description:
          - Options for M(ansible.builtin.reboot), such as C(reboot_timeout).
        type: dict
        default: {}

  maintain:
    short_description: Reclaim database space
    description:
      - Compacts full databases, defragments members one at a time with the leader last, and disarms resolved alarms.
        Playbook C(quorum.etcd.maintain).
    author:
      - The quorum.etcd founders
    version_added: 0.1.0

  upgrade:
    short_description: Upgrade the members one at a time
    description:
      - Upgrades each member to O(etcd_cluster_upgrade_to) if the others keep quorum. The leader is last, after a
        leadership transfer. Playbook C(quorum.etcd.upgrade).
      - Members that already run this version are skipped. Check mode only prints the plan.
    author:
      - The quorum.etcd founders
    version_added: 0.1.0
    options:
      etcd_cluster_upgrade_to:
        description:
          - Target etcd version, such as V(3.6.18).
          - C(etcd_cluster_install_from) must provide exactly this version.
        type: str
        default: "{{ etcd_cluster_version }}"
      etcd_cluster_upgrade_take_snapshots:
        description:
          - Whether to restart members to force a snapshot if their WAL has entries that would crash 3.6 or 3.7.
          - If V(false), such an upgrade is refused.
        type: bool
        default: true

  downgrade:
    short_description: Downgrade the members one at a time
    description:
      - Downgrades to O(etcd_cluster_downgrade_to), by at most one minor version. It enables the downgrade, waits until
        all members are ready, and restarts each with the older binary if the others keep quorum, the leader last.
        Playbook C(quorum.etcd.downgrade).
      - Members that already run this version are skipped. Check mode only prints the plan.
    author:
      - The quorum.etcd founders
    version_added: 0.1.0
    options:
      etcd_cluster_downgrade_to:
        description:
          - Target etcd version, such as V(3.6.18).
          - C(etcd_cluster_install_from) must provide exactly this version. Required unless
            O(etcd_cluster_downgrade_cancel) is set.
        type: str
        default: "{{ etcd_cluster_version }}"
      etcd_cluster_downgrade_cancel:
        description:
          - Whether to cancel the downgrade in progress.
          - No binary is replaced.
        type: bool
        default: false

  restore:
    short_description: Restore a cluster from a snapshot
    description:
      - Creates a new cluster on all hosts of the group from O(etcd_cluster_restore_from), and installs etcd if
        necessary. Playbook C(quorum.etcd.restore).
      - Existing data directories are renamed, never deleted. If a cluster responds or hosts have data,
        C(etcd_cluster_forget) must name the cluster.
      - Nothing changes if the cluster was already restored from this snapshot. Run it again to finish an interrupted
        restore. Check mode only prints the plan.
      - With O(etcd_cluster_restore_keys), it does the same as the entry point C(restore_keys).
    author:
      - The quorum.etcd founders
    version_added: 0.1.0
    options:
      etcd_cluster_restore_from: &restore_from
        description:
          - Path of the snapshot on the controller, or else on a host of the group.
          - It may be a directory on the controller with the backups and increments of any hosts. The playbook then
            selects those for O(etcd_cluster_restore_until), or without a target lists what can be restored and fails.
            If the directory has several clusters, append C(@) and one of the listed cluster IDs.
          - Without it, the playbook lists the backups and fails, unless C(restore_keys) has no variable at all.
        type: str
        default: ""
      etcd_cluster_restore_until: &restore_until
        description:
          - The last Raft index to apply to the snapshot, a time, or V(end) for every logged write.
          - The writes come from the increments beside the snapshot and from a member's WAL. A time needs increments and
            a zone, as in V(2027-01-02T09:30:00Z) or V(2027-01-02T09-30-00Z).
          - C(quorum.etcd.restore_keys) lists the deletions since the snapshot, each with the entry before it.
        type: raw
        default: ""
        version_added: 0.4.0
      etcd_cluster_restore_revision: &restore_revision
        description:
          - The revision in the snapshot's own history from which O(etcd_cluster_restore_keys) are copied.
          - It needs no WAL and no etcd binary, and excludes O(etcd_cluster_restore_until) and a whole restore.
        type: raw
        default: ""
        version_added: 0.7.0
      etcd_cluster_restore_keys: &restore_keys
        description:
          - A key pattern, or a list of them, to copy from the snapshot into the running cluster. No member is stopped.
          - An asterisk matches any bytes, and a backslash escapes it. Only missing keys are created.
          - A list may have a dictionary with the key C(except), whose pattern or patterns are left out.
          - An empty value is an error. Without the variable, C(restore_keys) lists the deletions, and C(restore)
            restores the whole cluster.
        type: raw
        version_added: 0.5.0
      etcd_cluster_restore_again:
        description:
          - New label, such as the date, to restore the same snapshot again. Later writes are lost.
          - V(false), V(no), V(off) and V(0) mean unset.
        type: str
        default: ""
      etcd_cluster_restore_max_size: &restore_max_size
        description:
          - The size limit for a snapshot that is unpacked from a gzip, zip or tar file.
          - A number of bytes, or a size such as V(32GiB).
        type: raw
        default: 16GiB
      etcd_cluster_restore_skip_hash_check: &restore_skip_hash_check
        description:
          - Whether to accept a database without a checksum, such as a copy of C(member/snap/db).
          - Such a copy lacks the writes that were only in the WAL.
        type: bool
        default: false

  restore_keys:
    short_description: Copy keys from a snapshot into the running cluster
    description:
      - Copies the keys that O(etcd_cluster_restore_keys) selects from O(etcd_cluster_restore_from). Playbook
        C(quorum.etcd.restore_keys).
      - Without a selection, it lists the deletions in and since the snapshot, each with the command that undoes it.
      - Without any variable, it first saves a snapshot on the controller, which keeps the history of the keys.
      - It never stops a member or replaces its data. Run it again to finish an interrupted run.
    author:
      - The quorum.etcd founders
    version_added: 0.6.0
    options:
      etcd_cluster_restore_from: *restore_from
      etcd_cluster_restore_until: *restore_until
      etcd_cluster_restore_revision: *restore_revision
      etcd_cluster_restore_keys: *restore_keys
      etcd_cluster_restore_max_size: *restore_max_size
      etcd_cluster_restore_skip_hash_check: *restore_skip_hash_check

  recover:
    short_description: Recover from permanent quorum loss
    description:
      - Without O(etcd_cluster_recover_from), it reports each host's data and proposes a source, without changes.
        Playbook C(quorum.etcd.recover).
      - With it, it stops etcd on all reachable hosts, and restores the source's database and WAL on them as a new
        cluster. Existing data directories are renamed, never deleted.
      - It refuses if the cluster has quorum or can regain it by starting members. Run it again to finish an interrupted
        recovery.
    author:
      - The quorum.etcd founders
    version_added: 0.1.0
    options:
      etcd_cluster_recover_from:
        description:
          - Member whose data seeds the new cluster. Setting it confirms that you abandon the old cluster.
          - The member's name, its host's inventory name, or its ID. A run without it proposes a member.
          - Set it for one run, with C(--extra-vars).
        type: str
        default: ""
      etcd_cluster_recover_database_only:
        description:
          - Whether to use a survivor whose WAL cannot be replayed to its end. The remaining writes are lost.
        type: bool
        default: false

  rotate_certificates:
    short_description: Renew the certificates of all hosts now
    description:
      - Installs new keys and certificates one host at a time, without a restart, and verifies that the members serve
        and accept them. Playbook C(quorum.etcd.rotate_certificates).
      - With O(etcd_cluster_rotate_ca) it also replaces the private CAs, with rolling restarts. Run it again to finish
        an interrupted rotation.
      - Check mode only prints the plan.
    author:
      - The quorum.etcd founders
    version_added: 0.1.0
    options:
      etcd_cluster_rotate_ca:
        description:
          - Whether to replace the private CAs as well. Every member is restarted twice.
        type: bool
        default: false
      etcd_cluster_keep_old_ca:
        description:
          - Whether to keep trusting the old CAs, so that you can first reissue your clients' certificates.
        type: bool
        default: false
      etcd_cluster_pause_rotation:
        description:
          - Whether to stop once both the old and the new CAs are trusted, so that you can distribute the CA bundle to
            the clients that are not in C(etcd_cluster_clients).
        type: bool
        default: false
        version_added: 0.2.0

  remove:
    short_description: Remove a member
    description:
      - Removes the member from the cluster, and stops its etcd if its host can be reached. Playbook
        C(quorum.etcd.remove).
      - The member's data stays on the host unless C(etcd_cluster_wipe_stale_data) is set.
    author:
      - The quorum.etcd founders
    version_added: 0.1.0
    options:
      etcd_cluster_member: &member
        description:
          - Name of the member.
          - C(remove) also takes the ID of a member that has no name, such as V(0x8e9e05c52164694d). It then changes
            no host.
        type: str
        required: true

  replace:
    short_description: Replace a member
    description:
      - Replaces the member by a new host of the group. If the member's own host is still in the group, that host joins
        again without its data. Playbook C(quorum.etcd.replace).
    author:
      - The quorum.etcd founders
    version_added: 0.1.0
    options:
      etcd_cluster_member: *member

  migrate_tls:
    short_description: Migrate a running cluster to TLS
    description:
      - Restarts the members in place, one at a time. Afterwards members use TLS among each other. Clients can use
        C(http) or C(https) until the next run of C(main). Playbook C(quorum.etcd.migrate_tls).
    author:
      - The quorum.etcd founders
    version_added: 0.1.0

  uninstall:
    short_description: Remove the cluster from its hosts
    description:
      - Takes a backup, stops all members, and removes the units, timers, settings, certificates and binaries that the
        role has installed. C(etcd_cluster_forget) must name the cluster. Playbook C(quorum.etcd.uninstall).
      - It keeps the backups and the CAs, and the data unless C(etcd_cluster_wipe_stale_data) is set.
    author:
      - The quorum.etcd founders
    version_added: 0.2.0
