---
# No variable has `choices`: Ansible would reject another letter case before the role parses the value.
argument_specs:
  main:
    short_description: Deploy and maintain an etcd cluster on a host group
    description:
      - Makes exactly the hosts of a group the members of one etcd cluster, with TLS and under systemd.
      - The role plans from the state of the hosts and the answers of the cluster, never from a variable or an earlier
        run. It bootstraps a cluster, adds, removes and replaces members, and restarts members with new settings. It
        makes one change at a time, and never costs the cluster the quorum.
      - In check mode it prints the plan and changes nothing.
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options: &options
      etcd_cluster_group:
        description:
          - Name of the inventory group on whose hosts the cluster runs. The role runs on all hosts of the group at
            once.
        type: str
        default: etcd
      etcd_cluster_name:
        description:
          - Name of the cluster. It is the token of a new cluster (C(--initial-cluster-token)), and part of the path of
            O(etcd_cluster_ca_dir).
          - Give each cluster of an inventory another name. Two of one name would have the same CAs.
        type: str
        default: etcd
      etcd_cluster_member_name:
        description:
          - Name of the host's member. Do not change it after the cluster exists.
        type: str
        default: "{{ inventory_hostname }}"
      etcd_cluster_address:
        description:
          - Address at which the other members and the clients reach the host.
          - If it is not set, an existing member keeps its IP address while its host still has it.
          - A new member gets C(ansible_host), or the name in the inventory, if that is an IPv4 or IPv6 address that is
            neither loopback nor link-local. Otherwise it is the address of the default route, IPv4 before IPv6, for
            which the role gathers facts if necessary.
          - If you set it to a name, also set O(etcd_cluster_listen_peer_urls) and O(etcd_cluster_listen_client_urls).
        type: str
        default: "{{ etcd_cluster__default_address }}"
      etcd_cluster_peer_port:
        description:
          - Port for the other members.
        type: int
        default: 2380
      etcd_cluster_client_port:
        description:
          - Port for clients.
        type: int
        default: 2379
      etcd_cluster_peer_urls:
        description:
          - Peer URLs of the host's member, at which the other members reach it.
        type: list
        elements: str
        default: "{{ [etcd_cluster__scheme ~ '://' ~ etcd_cluster__address ~ ':' ~ etcd_cluster_peer_port] }}"
      etcd_cluster_client_urls:
        description:
          - Client URLs that the host's member advertises. The role queries the cluster at the client URLs of all hosts.
        type: list
        elements: str
        default: "{{ [etcd_cluster__scheme ~ '://' ~ etcd_cluster__address ~ ':'
          ~ etcd_cluster_client_port] }}"
      etcd_cluster_listen_peer_urls:
        description:
          - URLs on which the member listens for other members. etcd accepts only addresses here, not names.
        type: list
        elements: str
        default: "{{ etcd_cluster_peer_urls }}"
      etcd_cluster_listen_client_urls:
        description:
          - URLs on which the member listens for clients. etcd accepts only addresses here, not names.
        type: list
        elements: str
        default: "{{ ([etcd_cluster_client_urls] | flatten
          + [etcd_cluster__scheme ~ '://' ~ etcd_cluster__loopback ~ ':' ~ etcd_cluster_client_port]) | unique }}"
      etcd_cluster_metrics_urls:
        description:
          - URLs on which the member also serves C(/metrics) and C(/health), such as V(http://0.0.0.0:2381). etcd
            accepts only addresses here, not names.
          - The client URLs serve them as well, and with TLS only to those that have a client certificate. With C(http),
            everybody on the network can read them here. No key or value is in them.
        type: list
        elements: str
        default: []
      etcd_cluster_endpoints:
        description:
          - Further client URLs at which the cluster may answer, such as the client URLs of members that have no host in
            the group.
          - A new cluster is bootstrapped only if nothing listens there.
        type: list
        elements: str
        default: []
      etcd_cluster_remove_unlisted:
        description:
          - Whether to remove members that have no host in the group. Otherwise these members stay, and the run warns of
            them.
        type: bool
        default: false
      etcd_cluster_wipe_stale_data:
        description:
          - Whether to wipe data directories that do not belong to a member of the cluster, such as the data directory
            of a removed member.
          - Set it for one run, with C(--extra-vars). While no member answers, nothing is wiped, because only a member
            can tell which data is stale.
        type: bool
        default: false
      etcd_cluster_forget:
        description:
          - The O(etcd_cluster_name) again, if that cluster is gone for good, and a new and empty one should begin on
            the hosts that were its members. Set it for one run, with C(--extra-vars).
        type: str
        default: ''
      etcd_cluster_accept:
        description:
          - Refusal codes that you knowingly override, as with the option O(quorum.etcd.etcd_member#module:accept) of
            M(quorum.etcd.etcd_member).
        type: list
        elements: str
        default: []
      etcd_cluster_install_from:
        description:
          - Where etcd comes from if the host does not have it.
          - V(package) installs O(etcd_cluster_packages), V(archive) installs O(etcd_cluster_archive), and V(present)
            uses the program in O(etcd_cluster_program_dir).
          - A program that is already there is not replaced. To replace it, use the playbook C(quorum.etcd.upgrade).
        type: str
        default: package
      etcd_cluster_packages:
        description:
          - Packages of the distribution.
        type: list
        elements: str
        default:
          - etcd-server
          - etcd-client
      etcd_cluster_hold_packages:
        description:
          - Whether to keep the distribution from upgrading or restarting etcd by itself, which could restart all
            members in the same minute.
          - With O(etcd_cluster_install_from=package) and apt, the packages are put on hold. The playbook
            C(quorum.etcd.upgrade) upgrades them nevertheless. On hosts with needrestart, etcd is left out of what it
            restarts.
          - If you set this to false, holds that exist stay.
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
        type: str
        default: ""
      etcd_cluster_program_dir:
        description:
          - Directory of the program. If it does not exist, it is created when etcd is installed from an archive.
        type: str
        default: "{{ '/usr/local/bin' if etcd_cluster_install_from == 'archive' else '/usr/bin' }}"
      etcd_cluster_service:
        description:
          - Name of the systemd unit, which the role writes.
        type: str
        default: etcd
      etcd_cluster_system_user:
        description:
          - User that etcd runs as. It is created if it does not exist, and never changed.
        type: str
        default: etcd
      etcd_cluster_system_group:
        description:
          - Group that etcd runs as. It is created if it does not exist.
        type: str
        default: etcd
      etcd_cluster_config_dir:
        description:
          - Directory of the settings and certificates.
        type: str
        default: /etc/etcd
      etcd_cluster_data_dir:
        description:
          - The data directory. It can be the mount point of a disk.
        type: str
        default: /var/lib/etcd/data
      etcd_cluster_wal_dir:
        description:
          - Directory in which the write-ahead log is, so that it can be on its own disk. It can be the mount point of
            that disk. The log is in its directory C(wal).
          - If it is empty, the log is below the data directory.
        type: str
        default: ""
      etcd_cluster_preset:
        description:
          - A set of settings.
          - V(default) keeps etcd's own defaults. V(ssd) is for a large database on a fast local disk, V(wan) for
            members that are far from each other, and V(small) for hosts with little memory and disk.
          - The guide to tuning lists the settings of each preset.
        type: str
        default: default
      etcd_cluster_settings:
        description:
          - Further settings of etcd, by the name of the flag without its leading dashes, such as
            V(quota-backend-bytes). Flags that the release does not know, or that would override another variable of
            the role, are refused.
          - These settings override the settings of O(etcd_cluster_preset).
        type: dict
        default: {}
      etcd_cluster_unit_settings:
        description:
          - Further settings of the unit. Settings of the section C([Service]) are given by their names, such as
            V(MemoryMax), and those of the section C([Unit]) in a mapping with the name V(Unit).
          - A list becomes several lines.
        type: dict
        default: {}
      etcd_cluster_manage_firewall:
        description:
          - Whether to open the ports of the listen URLs in the firewall of the host, if firewalld or ufw is active
            there. The ports are opened for all sources, in firewalld in the default zone.
          - Ports that are no longer used are not closed.
        type: bool
        default: false
      etcd_cluster_tls:
        description:
          - Whether peers and clients use TLS, and must present certificates.
        type: bool
        default: true
      etcd_cluster_allow_plaintext:
        description:
          - Whether etcd may listen without TLS on addresses beyond its own host. If so, everybody on the network can
            read and change the data in etcd.
        type: bool
        default: false
      etcd_cluster_certificates:
        description:
          - Where certificates come from.
          - With V(private_ca) the role creates them, with the cluster's own private CAs, one for clients and one for
            peers. That needs the collection community.crypto on the controller and the Python package cryptography on
            O(etcd_cluster_ca_host). A run that would need what is missing says so, and changes nothing.
          - With V(given) you provide the certificates.
        type: str
        default: private_ca
      etcd_cluster_ca_host:
        description:
          - Host that keeps the private CAs and their keys, V(localhost) for the controller, or a host of the inventory.
        type: str
        default: localhost
      etcd_cluster_ca_dir:
        description:
          - Directory of the private CAs on that host, an absolute path. Back it up. Without the keys in it no host can
            join, and no certificate can be renewed.
          - The default is C(etcd-ca/<cluster name>) beside the inventory. Set it if the inventory is no file, or if
            the hosts of the group come from inventories in several directories.
        type: str
        default: "{{ etcd_cluster__inventory_dirs[0] ~ '/etcd-ca/' ~ etcd_cluster_name
          if etcd_cluster__inventory_dirs | length == 1 else '' }}"
      etcd_cluster_ca_passphrase:
        description:
          - Passphrase that the keys of the private CAs are encrypted with, of at least 8 characters. Keep it in a
            vault. If it is set, a run encrypts the keys that are not encrypted yet.
        type: str
        default: ""
        no_log: true
      etcd_cluster_ca_days:
        description:
          - Days for which new CAs are valid.
        type: int
        default: 3650
      etcd_cluster_certificate_days:
        description:
          - Days for which new certificates are valid.
        type: int
        default: 365
      etcd_cluster_renew_before_days:
        description:
          - A run renews the certificates that expire within this number of days. No member is restarted for that.
          - The entry points C(status) and C(check) name all certificates and CAs that expire within this number of
            days.
        type: int
        default: 30
      etcd_cluster_certificate_names:
        description:
          - Further names and addresses in the certificates, such as those of a load balancer.
        type: list
        elements: str
        default: []
      etcd_cluster_ca_cert:
        description:
          - With O(etcd_cluster_certificates=given), the CA bundle that clients and servers trust, a file on the
            controller.
        type: str
        default: ""
      etcd_cluster_server_cert:
        description:
          - The host's certificate for clients, issued for the host's names and for C(serverAuth) and C(clientAuth).
        type: str
        default: ""
      etcd_cluster_server_key:
        description:
          - The key of O(etcd_cluster_server_cert).
        type: str
        default: ""
      etcd_cluster_client_cert:
        description:
          - A certificate for the administrators of etcd on the host, issued for C(clientAuth), without a common name.
        type: str
        default: ""
      etcd_cluster_client_key:
        description:
          - The key of O(etcd_cluster_client_cert).
        type: str
        default: ""
      etcd_cluster_peer_ca_cert:
        description:
          - The CA bundle that peers trust.
        type: str
        default: "{{ etcd_cluster_ca_cert }}"
      etcd_cluster_peer_cert:
        description:
          - The host's certificate for the other members, issued for the host's names and for C(serverAuth) and
            C(clientAuth).
        type: str
        default: "{{ etcd_cluster_server_cert }}"
      etcd_cluster_peer_key:
        description:
          - The key of O(etcd_cluster_peer_cert).
        type: str
        default: "{{ etcd_cluster_server_key }}"
      etcd_cluster_root_password:
        description:
          - Password of etcd's user root. If it is set, authentication is enabled at the end of the run.
          - If something was ever written to the cluster, or if the user root exists, this needs your consent in
            O(etcd_cluster_accept), V(would_lock_out_clients) or V(root_password_unknown).
          - Keep it in a vault. Quote it if it looks like a number.
        type: str
        no_log: true
        default: ""
      etcd_cluster_backup_dir:
        description:
          - Directory on the controller for backups. They hold all keys and values, so only their
            owner can read them.
          - The default is C(etcd-backups/<cluster name>) beside the inventory. Set it if the inventory is no file, or
            if the hosts of the group come from inventories in several directories.
        type: str
        default: "{{ etcd_cluster__beside_inventory ~ '/etcd-backups/' ~ etcd_cluster_name
          if etcd_cluster__inventory_dirs | length == 1 else '' }}"
      etcd_cluster_backup_before_change:
        description:
          - Whether to back up the cluster to O(etcd_cluster_backup_dir) before an upgrade, a downgrade, a restore,
            and the replacement of the CAs. If the backup fails, nothing is changed.
        type: bool
        default: true
      etcd_cluster_backup_schedule:
        description:
          - When the hosts take backups by themselves, as a calendar expression of systemd, such as V(daily) or
            V(*-*-* 03:00:00). See C(man systemd.time).
          - Every host takes a backup of its own, at a random moment of the ten minutes after this time. If it is empty,
            they take none.
        type: str
        default: ""
      etcd_cluster_backup_host_dir:
        description:
          - Directory on the hosts for the backups of O(etcd_cluster_backup_schedule). Do not share it between hosts.
        type: str
        default: "/var/backups/{{ etcd_cluster_service }}"
      etcd_cluster_backup_keep:
        description:
          - How many backups stay in O(etcd_cluster_backup_dir), and in O(etcd_cluster_backup_host_dir) of each host.
            Older ones are deleted once a new one is complete.
        type: int
        default: 7
      etcd_cluster_backup_keep_days:
        description:
          - After how many days backups are deleted, too. With V(0) only their number counts. The newest one always
            stays.
        type: int
        default: 0
      etcd_cluster_backup_rehearse:
        description:
          - Whether to test each new backup by starting a temporary etcd on it. If that fails, no old backup is deleted.
        type: bool
        default: false
      etcd_cluster_backup_offsite_command:
        description:
          - A program and its arguments, run without a shell after each verified backup, on the machine that stores it.
            C({path}), C({directory}) and C({name}) stand for the backup's path, directory and file name.
        type: list
        elements: str
        default: []
      etcd_cluster_backup_host_offsite_command:
        description:
          - The off-site command for scheduled backups, if the hosts need another one than the controller.
        type: list
        elements: str
        default: "{{ etcd_cluster_backup_offsite_command }}"
      etcd_cluster_backup_offsite_timeout:
        description:
          - Seconds after which the off-site command is killed. C(0) allows 600 seconds, plus one for each MiB of the
            backup.
        type: int
        default: 0
      etcd_cluster_request_timeout:
        description:
          - Seconds that one request to one member may take.
        type: int
        default: 5
      etcd_cluster_wait_timeout:
        description:
          - Seconds that the role waits, in each step, for temporary conditions to end.
        type: int
        default: 120
      etcd_cluster_stall_timeout:
        description:
          - Seconds without progress after which the role gives up on a joining member, or on a member that sends a
            backup.
        type: int
        default: 60
      etcd_cluster_wait_for_run:
        description:
          - Seconds to wait if another run is changing the cluster. By default the second run is refused at once.
        type: int
        default: 0
      ansible_pipelining:
        description:
          - Whether Ansible sends its modules through the connection instead of writing them to files on the host first.
            A run over SSH then takes up to a quarter less time, and no password in the options of a task is ever in a
            file there.
          - Set it to V(false) in the inventory for hosts on which C(sudo) wants a terminal (C(requiretty)). What
            C(ansible.cfg) says of it does not count.
        type: bool
        default: true

  plan:
    short_description: Show the plan of a deploy
    description:
      - Shows the plan of the entry point C(main), and changes nothing. Playbook C(quorum.etcd.plan).
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options: *options

  preview:
    short_description: Deprecated name of the entry point plan
    description:
      - Runs the entry point C(plan), with a deprecation warning.
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options: *options

  status:
    short_description: Show the members of the cluster as a table
    description:
      - Shows members, roles, releases, databases, lag, alarms, the quorum and problems. Playbook C(quorum.etcd.status).
      - It also works if hosts cannot be reached, or if there is no quorum.
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options: *options

  check:
    short_description: Fail if somebody has to act on the cluster
    description:
      - For monitoring. Fails with one message that lists everything on which somebody has to act, such as a member that
        is down, a missing quorum, an alarm, or a certificate or CA that expires within
        O(etcd_cluster_renew_before_days). It changes nothing. Playbook C(quorum.etcd.check).
      - It also works if hosts cannot be reached, or if there is no quorum.
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options: *options

  backup:
    short_description: Back up the cluster to the controller
    description:
      - Takes a snapshot of the cluster, verifies it, brings it to O(etcd_cluster_backup_dir) on the controller,
        verifies it there again, and deletes old ones. Playbook C(quorum.etcd.backup).
      - It also works if hosts cannot be reached, or if there is no quorum. In check mode it takes none.
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options:
      <<: *options
      etcd_cluster_rehearse_from:
        description:
          - An existing backup on the controller. The playbook C(backup) then tests that it restores, and takes no new
            backup.
        type: str
        default: ""

  monitor:
    short_description: Write the files for Prometheus and Grafana
    description:
      - Writes the targets of the cluster, alert rules and a dashboard to O(etcd_cluster_monitoring_dir) on the
        controller. It contacts no member. Playbook C(quorum.etcd.monitor).
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.2.0
    options:
      <<: *options
      etcd_cluster_monitoring_dir:
        description:
          - Directory on the controller for these files. Clusters can share it.
          - The default is C(etcd-monitoring) beside the inventory. Set it if the inventory is no file, or if the hosts
            of the group come from inventories in several directories.
        type: str
        default: "{{ etcd_cluster__beside_inventory ~ '/etcd-monitoring'
          if etcd_cluster__inventory_dirs | length == 1 else '' }}"

  restart:
    short_description: Restart the members one at a time
    description:
      - Restarts the leader last, after its leadership was moved, and each member only if the others keep the quorum.
        Playbook C(quorum.etcd.restart).
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options:
      <<: *options
      etcd_cluster_members:
        description:
          - Names of the members to restart. If the list is empty, all members are restarted.
        type: list
        elements: str
        default: []

  maintain:
    short_description: Make room in the databases of the members
    description:
      - Compacts and defragments databases that are full, and disarms alarms whose cause is gone. Defragments the
        members that are worth it, one at a time, the leader last. Playbook C(quorum.etcd.maintain).
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options:
      <<: *options
      etcd_cluster_defrag_threshold:
        description:
          - A member is defragmented if more than so many per cent of its database are free.
        type: int
        default: 50
      etcd_cluster_defrag_min_size:
        description:
          - A member whose database has fewer bytes is not defragmented, whatever share of it is free.
          - A number of bytes, or a size such as V(100MiB).
        type: raw
        default: 104857600
      etcd_cluster_compact:
        description:
          - Whether the history of keys may be dropped if a database takes more than 90 per cent of its quota. Every key
            keeps its newest value.
        type: bool
        default: true

  upgrade:
    short_description: Upgrade the members one at a time
    description:
      - Upgrades every member to the release O(etcd_cluster_upgrade_to), the leader last, after its leadership was
        moved, and each member only if the others keep the quorum. Playbook C(quorum.etcd.upgrade).
      - Members that already run this release are not touched. In check mode it prints the plan and changes nothing.
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options:
      <<: *options
      etcd_cluster_upgrade_to:
        description:
          - The new release of every member, such as V(3.5.30). O(etcd_cluster_install_from) must provide exactly this
            release.
        type: str
        required: true
      etcd_cluster_upgrade_take_snapshots:
        description:
          - Before an upgrade to 3.6 or 3.7, whether to restart members so that they take a snapshot, if their log has
            entries at which the new release panics. If it is V(false), such an upgrade is refused.
        type: bool
        default: true

  downgrade:
    short_description: Downgrade the members one at a time
    description:
      - Downgrades every member to the release O(etcd_cluster_downgrade_to), by one minor release at most. It enables
        the downgrade, waits until every member is ready for it, and restarts the members with the older program, the
        leader last, after its leadership was moved, and each member only if the others keep the quorum. Playbook
        C(quorum.etcd.downgrade).
      - Members that already run this release are not touched. In check mode it prints the plan and changes nothing.
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options:
      <<: *options
      etcd_cluster_downgrade_to:
        description:
          - The older release of every member, such as V(3.6.16). O(etcd_cluster_install_from) must provide exactly this
            release. Required unless O(etcd_cluster_downgrade_cancel) is set.
        type: str
        default: ""
      etcd_cluster_downgrade_cancel:
        description:
          - Whether to cancel the downgrade that is on, instead of completing it. No program is replaced.
        type: bool
        default: false

  restore:
    short_description: Make a new cluster from a snapshot
    description:
      - Makes one new cluster of all hosts of the group, with the data of the snapshot O(etcd_cluster_restore_from). It
        installs what the hosts lack, as C(quorum.etcd.deploy) does. Playbook C(quorum.etcd.restore).
      - Data that are on the hosts are renamed, never deleted. If a cluster answers, or if hosts have data of one,
        O(etcd_cluster_forget) has to name it.
      - If the cluster was made from this snapshot, nothing is changed. If a run was interrupted, run it again to
        finish. In check mode it prints the plan and changes nothing.
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options:
      <<: *options
      etcd_cluster_restore_from:
        description:
          - The snapshot, a path on the controller.
        type: str
        required: true
      etcd_cluster_restore_again:
        description:
          - A text that was not used before, such as the date, to restore a snapshot again from which the cluster was
            made. What was written since is then gone.
          - V(false), V(no), V(off) and V(0) are the same as not setting it.
        type: str
        default: ""
      etcd_cluster_restore_max_size:
        description:
          - The size limit for a snapshot that is unpacked from a gzip, zip or tar file.
          - A number of bytes, or a size such as V(32GiB).
        type: raw
        default: 16GiB
      etcd_cluster_restore_skip_hash_check:
        description:
          - Whether to accept a database without a checksum, such as a copy of C(member/snap/db). Such a copy lacks the
            writes that were only in the write-ahead log.
        type: bool
        default: false

  recover:
    short_description: Make a new cluster from what is left of one that has lost its quorum for good
    description:
      - Without O(etcd_cluster_recover_from) it shows what each host has, proposes the host to recover from, and changes
        nothing. Playbook C(quorum.etcd.recover).
      - With it, it stops etcd on all hosts of the group that can be reached, saves all that this host has, its log
        included, and makes one new cluster of these hosts from it. Old data are renamed, never deleted.
      - It refuses if a quorum is alive, or can come back by starting members. If a run was interrupted, run it again to
        finish.
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options:
      <<: *options
      etcd_cluster_recover_from:
        description:
          - Name of the member from whose data a new cluster is made, as a run without it proposes. This is your consent
            to give up the old cluster. Set it for one run, with C(--extra-vars).
        type: str
        default: ""
      etcd_cluster_recover_database_only:
        description:
          - Whether to recover from the member's database alone, without its write-ahead log. Use it if the log is
            damaged. Writes that were only in the log are lost.
        type: bool
        default: false

  rotate_certificates:
    short_description: Renew the certificates of all hosts now
    description:
      - Gives every host new keys and certificates, one host after the other, without a restart. It proves that the
        running members serve and accept them. Playbook C(quorum.etcd.rotate_certificates).
      - With O(etcd_cluster_rotate_ca) it also replaces the private CAs, with rolling restarts. If a run was
        interrupted, run it again to finish.
      - In check mode it says what would be done, and changes nothing.
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options:
      <<: *options
      etcd_cluster_rotate_ca:
        description:
          - Whether to replace the private CAs as well. Every member is restarted twice.
        type: bool
        default: false
      etcd_cluster_keep_old_ca:
        description:
          - Whether to stop before the old CAs are dropped, so that you can give your own clients certificates from the
            new CAs.
        type: bool
        default: false
      etcd_cluster_rotate_authorities:
        description:
          - Deprecated name of O(etcd_cluster_rotate_ca).
        type: bool
      etcd_cluster_keep_old_authorities:
        description:
          - Deprecated name of O(etcd_cluster_keep_old_ca).
        type: bool

  remove:
    short_description: Remove a member
    description:
      - Removes the member from the cluster, and stops its etcd if its host can be reached. Playbook
        C(quorum.etcd.remove).
      - The member's data stays on the host unless O(etcd_cluster_wipe_stale_data) is set.
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options:
      <<: *options
      etcd_cluster_member: &member
        description:
          - Name of the member.
        type: str
        required: true

  replace:
    short_description: Replace a member
    description:
      - Replaces the member by a new host of the group. If the member's own host is still in the group, that host joins
        again without its data. Playbook C(quorum.etcd.replace).
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options:
      <<: *options
      etcd_cluster_member: *member

  migrate_tls:
    short_description: Migrate a running cluster to TLS
    description:
      - Restarts the members in place, one at a time. Afterwards members use TLS among each other. Clients can use
        C(http) or C(https) until the next run of C(main). Playbook C(quorum.etcd.migrate_tls).
    author:
      - The quorum.etcd founders (@quorum-etcd)
    version_added: 0.1.0
    options: *options
