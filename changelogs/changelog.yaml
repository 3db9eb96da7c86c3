ancestor: null
releases:
  0.1.0:
    changes:
      deprecated_features:
      - '``etcd_cluster_rotate_authorities``, ``etcd_cluster_keep_old_authorities``
        and the entry point ``preview`` are deprecated.'
      - etcd_certificate_check - ``wanted`` and ``hosts`` are deprecated.
      - etcd_host_info - ``certificates[].authority`` is deprecated.
      - etcd_served_certificate - ``certificate``, ``key``, ``served_at`` and ``accepted_by``
        are deprecated.
      major_changes:
      - Backups - verified on-demand and scheduled backups, with retention, restore
        rehearsals and off-site copies.
      - Configuration - test changes on all hosts, apply them one member at a time,
        and roll back a member that fails.
      - Connections - the HTTP gateway or gRPC with only Python on the host, and the
        environment variables of etcdctl.
      - Deployment - deploy etcd 3.4 to 3.7 under systemd, from packages, an archive
        or existing binaries.
      - Integrations - an inventory plugin, an Event-Driven Ansible source, AWX workflows
        and an execution environment.
      - Maintenance - compaction, defragmentation, alarm handling and leadership transfer.
      - Membership - add, promote, update, remove and replace members, with quorum
        checks, check mode and stable refusal codes.
      - Monitoring - status and health checks, Prometheus targets and alert rules,
        and a Grafana dashboard.
      - Recovery - restore a snapshot, or recover from quorum loss with a surviving
        member's database and WAL.
      - Security - private CAs or your own certificates, renewal without restarts,
        CA rotation, migration to TLS, and authentication.
      - Upgrades - rolling restarts, upgrades and downgrades, with checks for known
        etcd bugs and translation of renamed flags.
      release_summary: The first release.
    modules:
    - description: Safely disarm the alarms of an etcd cluster
      name: etcd_alarm
      namespace: ''
    - description: Enable authentication in an etcd cluster
      name: etcd_authentication
      namespace: ''
    - description: Back up an etcd cluster to the controller
      name: etcd_backup
      namespace: ''
    - description: Extend the validity of a private CA with the same key
      name: etcd_ca_extend
      namespace: ''
    - description: 'Internal: Retrieve information on the CAs of an etcd cluster'
      name: etcd_ca_info
      namespace: ''
    - description: Check keys and certificates before etcd uses them
      name: etcd_certificate_check
      namespace: ''
    - description: 'Internal: Plan a certificate renewal or CA rotation for an etcd
        cluster'
      name: etcd_certificate_plan
      namespace: ''
    - description: Retrieve the members, health and quorum of an etcd cluster
      name: etcd_cluster_info
      namespace: ''
    - description: 'Internal: Plan the deployment of an etcd cluster on a group of
        hosts'
      name: etcd_cluster_plan
      namespace: ''
    - description: Inspect the data directory of a stopped etcd member
      name: etcd_data_dir_info
      namespace: ''
    - description: Create a snapshot from the data directory of a stopped etcd member
      name: etcd_data_dir_snapshot
      namespace: ''
    - description: Defragment the members of an etcd cluster, one at a time
      name: etcd_defrag
      namespace: ''
    - description: Validate, enable or cancel the downgrade of an etcd cluster
      name: etcd_downgrade
      namespace: ''
    - description: Wait until it is safe to continue a rolling change of an etcd cluster
      name: etcd_gate
      namespace: ''
    - description: 'Internal: Manage the directories and files of an etcd host in
        a single task'
      name: etcd_host_files
      namespace: ''
    - description: 'Internal: Inspect the etcd data directory, service and binary
        of a host'
      name: etcd_host_info
      namespace: ''
    - description: 'Internal: Prevent concurrent Ansible runs from changing an etcd
        cluster'
      name: etcd_host_lease
      namespace: ''
    - description: Transfer the leadership of an etcd cluster
      name: etcd_leader
      namespace: ''
    - description: Add, promote, update and remove members of an etcd cluster
      name: etcd_member
      namespace: ''
    - description: 'Internal: Plan the recovery of an etcd cluster that has lost quorum'
      name: etcd_recovery_plan
      namespace: ''
    - description: Restart an etcd member without losing quorum
      name: etcd_restart
      namespace: ''
    - description: 'Internal: Verify that etcd members serve and accept a certificate'
      name: etcd_served_certificate
      namespace: ''
    - description: Take or verify a snapshot of an etcd cluster
      name: etcd_snapshot
      namespace: ''
    - description: Restore the data directory of an etcd member from a snapshot
      name: etcd_snapshot_restore
      namespace: ''
    - description: 'Internal: Evaluate and validate templated variables once'
      name: evaluate
      namespace: ''
    - description: Check user\-provided certificates on the controller
      name: given_certificate_check
      namespace: ''
    - description: 'Internal: Stage, activate and roll back the files of an etcd member'
      name: member_change
      namespace: ''
    - description: 'Internal: Test a new etcd member configuration before activating
        it'
      name: member_preflight
      namespace: ''
    - description: 'Internal: Print preformatted text'
      name: show
      namespace: ''
    objects:
      role:
      - description: Deploy and maintain an etcd cluster on a host group
        name: etcd_cluster
        namespace: null
    plugins:
      filter:
      - description: Classify the problems of an etcd cluster for monitoring
        name: cluster_findings
        namespace: null
      - description: 'Internal: Extract the latest errors and warnings from an etcd
          log'
        name: log_complaints
        namespace: null
      - description: 'Internal: Validate variables of the etcd\_cluster role'
        name: option_problems
        namespace: null
      - description: Convert etcd members to Prometheus scrape targets
        name: prometheus_targets
        namespace: null
      - description: 'Internal: Convert etcd settings to environment variables'
        name: settings_as_environment
        namespace: null
      - description: Format the result of etcd\_cluster\_info as a table
        name: status_table
        namespace: null
      inventory:
      - description: Use the members of a running etcd cluster as an inventory source
        name: etcd_members
        namespace: null
      lookup:
      - description: 'Internal: Build the standalone program for the role''s timers'
        name: backup_program
        namespace: null
      - description: 'Internal: Read and normalize certificates, keys and CA bundles
          for etcd'
        name: pem
        namespace: null
      test:
      - description: 'Internal: Test whether a version string matches an etcd version'
        name: same_release
        namespace: null
    release_date: '2026-12-26'
  0.2.0:
    changes:
      breaking_changes:
      - '**Default directories are beside the inventory.** Move CAs, backups and monitoring
        files there, and update Prometheus.'
      - '**Spaces after commas are removed from list flags**, which causes a rolling
        restart.'
      - A CA rotation waits until managed clients have restarted with the new CA.
      - A drop-in that overrides etcd's settings is refused with ``settings_overridden``.
      - A new member uses the existing members' network, and a new cluster prefers
        ``ansible_host``. Override this with ``etcd_cluster_address``.
      - 'Only the role''s own tasks use pipelining. With sudo''s ``requiretty``, set
        ``ansible_pipelining: false``.'
      - Reissue certificates with a negative serial number, a duplicate extension
        or a critical key identifier.
      - Remove ``WatchdogSec``, ``RuntimeMaxSec``, ``LimitCPU`` and empty directives
        from ``etcd_cluster_unit_settings``.
      - With ``ETCDCTL_PASSWORD``, remove ``:PASSWORD`` from ``ETCDCTL_USER``.
      - '``adopt`` keeps unit directives, variables, certificate lifetimes and the
        backup schedule, adds no sandbox, and refuses what it would lose.'
      - '``ansible_become`` does not apply on the controller. Take ownership of the
        CA and monitoring directories.'
      - '``backup`` and ``maintain`` show differences only with ``--diff``.'
      - '``etcd_member`` needs ``member_id`` to update a member whose registered host
        is an unresponsive endpoint.'
      bugfixes:
      - A learner whose address has changed joins again.
      - A package installation leaves no link ``etcd.service.replaced``.
      - Discovery tolerates a member that starts or stops meanwhile.
      - Handle a floating ``ansible_host``, and refuse an unusable address before
        the installation.
      - Hash one member at a time, also during a compaction.
      - Keep another tool's ``etcd-backup.timer``.
      - Modules and the role read lists with one syntax.
      - Refuse several processes with one member ID with ``split_brain``, and report
        that cluster as unhealthy.
      - Refuse to close a managed client's last endpoint with ``would_lock_out_clients``.
      - Refuse to replace an unreadable unit with ``not_understood``.
      - Set ``ETCD_UNSUPPORTED_ARCH`` where etcd needs it.
      - Start dependent units again after etcd was stopped.
      - The summary lists deleted and remaining data.
      - check - report a managed client that does not use the delivered files.
      - etcd_member - repeat a removal among members with one name, and refuse to
        add a cloned host.
      - modules - an unreadable trust store is a ``tls_error`` with ``transport=grpc``.
      - modules - mask ``ETCDCTL_USER`` in the host's log on ansible-core 2.22.
      - status, check, restart - detect a member without data, or on deleted files.
      deprecated_features:
      - '``evaluate``, ``role_check``, the filter ``log_complaints`` and the test
        ``same_release`` are deprecated.'
      major_changes:
      - Clients - deliver a certificate, the CA bundle and current endpoints, with
        settings for kube-apiserver and Patroni.
      - Deployment - install the verified release in ``etcd_cluster_version``.
      - Existing clusters - operate those of kubeadm, Kubespray, autobase, Pigsty,
        Debian and k3s, and adopt those under systemd.
      - Output - summarize every change, also for ``set_stats``.
      - Playbooks - add ``reboot`` and ``uninstall``.
      minor_changes:
      - 'Add ``etcd_cluster_certificates: host``, for files that another tool maintains.'
      - Add ``etcd_cluster_maintain_schedule``, for maintenance from a timer.
      - Add ``etcd_cluster_network``, which selects the address of new members.
      - Add ``etcd_cluster_sandbox``.
      - Add ``etcd_cluster_textfile_dir``, for host metrics.
      - Add ``etcd_cluster_validate_certs``, for members with ``auto-tls``.
      - Allow ``Install``, ``EnvironmentFile`` and ``ExecStartPost`` in ``etcd_cluster_unit_settings``.
      - Drop the dependency on ``community.crypto``.
      - Install ``etcdctl.sh`` on every member.
      - Internal modules - add options and return values to ``client_files``, ``etcd_host_info``
        and ``member_service``.
      - Next steps name variables and playbooks instead of module options.
      - Operate members that start through a script, a launcher or ``docker run``.
      - The role runs fewer tasks, some with new names.
      - '``--limit`` selects the members to change.'
      - check - compare the members' data, and warn about faulty etcd versions.
      - etcd_member - return ``refusal.progress``.
      - remove - accept a member ID.
      - replace - rebuild further members if ``data_lost`` is accepted, and members
        in another tool's unit.
      - restart - skip the preflight of an unchanged member.
      - status_table filter - add ``findings``.
      release_summary: Operates the clusters of other tools, manages clients, and
        adds timers and alerts.
    modules:
    - description: 'Internal: Install the files of an etcd client and reload it'
      name: client_files
      namespace: ''
    - description: Manage an etcd role and its permissions
      name: etcd_role
      namespace: ''
    - description: Manage an etcd user, its password and its roles
      name: etcd_user
      namespace: ''
    - description: 'Internal: Copy a large file to a host, and show progress'
      name: host_copy
      namespace: ''
    - description: 'Internal: Add variables to the files of an inventory'
      name: inventory_variables
      namespace: ''
    - description: 'Internal: Unpack the binaries of an etcd release archive'
      name: member_binaries
      namespace: ''
    - description: 'Internal: Issue keys and certificates from the private CAs'
      name: member_certificates
      namespace: ''
    - description: 'Internal: Discover the etcd instances on a host'
      name: member_discovery_info
      namespace: ''
    - description: 'Internal: Copy the etcd binary of a static pod to the host'
      name: member_image_binary
      namespace: ''
    - description: 'Internal: Start, stop or enable a systemd unit or a static pod'
      name: member_service
      namespace: ''
    - description: 'Internal: Download an etcd release archive to the controller'
      name: release_archive
      namespace: ''
    - description: 'Internal: Run a check of the etcd\_cluster role'
      name: role_check
      namespace: ''
    - description: 'Internal: Parse and validate the variables of the etcd\_cluster
        role'
      name: role_options
      namespace: ''
    - description: 'Internal: Show the summary of a run of the etcd\_cluster role'
      name: role_summary
      namespace: ''
    plugins:
      connection:
      - description: 'Internal: Run tasks on the controller as the user who runs Ansible'
        name: controller
        namespace: null
      filter:
      - description: 'Internal: Determine where the files that belong to an inventory
          are stored'
        name: inventory_paths
        namespace: null
      - description: 'Internal: Determine the cluster token for a restore'
        name: restore_token
        namespace: null
      lookup:
      - description: 'Internal: derive a value from the state of the etcd\_cluster
          role'
        name: role_value
        namespace: null
    release_date: '2026-12-28'
  0.3.0:
    changes:
      breaking_changes:
      - '**Clusters with the same name get directories with a suffix.** Update jobs
        that copy them, and separate shared CAs before a rotation.'
      - '**Do not finish an interrupted restore with an earlier release.** ``restore``
        kills the old members, and starts above their revision.'
      - '**Manual edits of a job''s units are overwritten.** Move them to drop-ins.'
      - '**The check_mode keyword applies to the whole role.** Remove ``check_mode:
        false``.'
      - A maintenance timer defragments only its own member. Run ``maintain`` to give
        every host one.
      - A member with a masked unit, or a full or read-only disk, is not stopped.
      - A wipe keeps data that may be the only copy as ``member-before-wipe-TIME``.
      - An unreachable host causes ``host_unreachable`` and exit code 2, not 4.
      - Only signing needs the CA keys, and is refused without them with ``ca_lost``.
      - Steps on the controller use Ansible's own Python, and no connection variable.
      - The ``hash`` of a snapshot with over 150,000 key revisions is ``null``.
      - Timers do not start a stopped etcd. Run ``deploy`` to correct them.
      - Unless accepted, playbooks refuse to lose v2 keys, lock out a managed client,
        replace a shared binary, or cost another cluster its quorum.
      - With only RSA ``cipher-suites``, ``deploy`` replaces ECDSA keys.
      - '``adopt`` renews expired certificates in the previous tool''s files.'
      - '``check`` compares the cluster with the inventory, so give it the deployment''s
        variables. By default, it hashes only a small database.'
      - '``database_only`` includes the WAL entries that can be replayed.'
      - '``restore`` and ``recover`` refuse a wrong root password or a rejected login,
        and reload and verify managed clients.'
      bugfixes:
      - A client's reload does not start a stopped etcd.
      - A member that catches up by snapshot becomes ready in an idle cluster. In
        your own play, start etcd with ``no_block``.
      - A removed host can rejoin after a CA rotation.
      - Accept inline ``!vault`` secrets on ansible-core 2.18, and ``--limit`` on
        2.21 and 2.22.
      - Connection variables cannot send a step to the wrong host.
      - Downloads do not crash Ansible's worker on macOS.
      - Find programs in the usual directories outside ``PATH``.
      - Find the default directories however the inventory is given.
      - Logged-in clients do not hang after a restore.
      - Managed clients keep working when CAs are created or switched.
      - Next steps keep accepted codes, offer ``remove`` for a dead member, and never
        wipe another cluster's member.
      - Package changes leave another cluster's ``etcd.service`` alone.
      - Plans and summaries name changes of timers and certificates.
      - Query the cluster from a host with valid certificates.
      - Refuse all strategies that derive from ``free``.
      - Rehearse a backup with the member's present binary.
      - Timers survive the removal of their Python, and get no rejected login.
      - Write no file contents to a host's journal.
      - adopt - restore a unit that the previous tool has overwritten.
      - deploy - start a stopped majority under authentication.
      - etcd_member - create no Raft entry in check mode.
      - etcd_snapshot, etcd_backup - warn about omitted v2 keys.
      - modules - detect a second cluster's endpoints under authentication.
      - recover - do not count a damaged database towards a quorum, and finish on
        new hosts when repeated.
      - remove, replace, restore - name a missing variable instead of crashing.
      - restore - continue with a warning if no backup is possible.
      - status, check - ignore another cluster's backups, and dead members outside
        the group.
      - uninstall - take a backup before a later wipe.
      deprecated_features:
      - etcd_alarm - ``state=listed`` is deprecated. Use ``etcd_alarm_info``.
      major_changes:
      - Diagnosis - ``status``, ``check`` and failed starts name the cause, its evidence
        and the repair.
      - Identification - no run changes another cluster or instance than the inventory's.
      - Recovery - replace lost CAs, change or reset the root password, and replay
        the WAL after a power cut.
      minor_changes:
      - Internal modules - add options and return values to ``etcd_host_info`` and
        ``member_discovery_info``.
      - etcd_alarm, etcd_defrag - add ``disks``, and refuse a defragmentation without
        room.
      - etcd_cluster_info - add ``count_keys`` and ``findings``.
      - etcd_data_dir_info - return ``directory.replay`` and ``v2_keys``.
      - etcd_snapshot_restore - add ``min_raft_index``, ``min_revision`` and options
        for the root password.
      - maintain - name the largest key prefixes of a full database.
      - modules - add ``previous_password``.
      - plan - list everything that ``deploy`` would change, and the data that a run
        discards.
      - reboot - wait for other etcd instances on the hosts.
      - restore - compare the snapshot with the replaced data, and shorten the outage.
      - upgrade, downgrade - move to another ``etcd_cluster_program_dir``.
      release_summary: Names the cause of a failure, and recovers from lost CAs, passwords
        and disks.
      security_fixes:
      - Refuse an outdated CA directory with ``ca_stale``, so that members do not
        trust a retired CA.
      - remove, replace - delete the role's keys, timers and passwords on the host
        that leaves. Give other programs their own keys.
    modules:
    - description: List the alarms of an etcd cluster
      name: etcd_alarm_info
      namespace: ''
    release_date: '2026-12-29'
  0.4.0:
    changes:
      breaking_changes:
      - '**A learner whose peer URLs were updated on etcd 3.5 or 3.6 can lose its
        vote.** Replace it. On 3.6, the update is refused.'
      - '**Members that cannot reach each other lower the fault tolerance**, and block
        promotions and other changes with ``peer_url_unreachable``.'
      - '**Run the first deploy with all variables.** Later runs that lack them are
        refused with ``variables_not_loaded``.'
      - A member counts as corrupt only if independent copies show it. Otherwise the
        refusal is ``corruption_undecided``.
      - A peer port in ``endpoints`` fails with ``not_etcd``.
      - A wipe also keeps a replica that differs or cannot be compared.
      - Every failure of the role has a code. Match that instead of ``msg``.
      bugfixes:
      - Accept decomposed accents in a cluster name.
      - Show a module's exception, and correct times in progress messages.
      - The diagnosis recognizes more causes, and advises no wipe because of a changed
        inventory.
      - adopt - flush the saved variables, and keep their file's owner.
      - modules - say what responds at a wrong URL.
      - remove - always name the host to take out of the group.
      major_changes:
      - backup - encrypt with age for ``etcd_cluster_backup_recipients``.
      - restore - replay a member's WAL up to ``etcd_cluster_restore_until``, and
        list deletions in check mode.
      minor_changes:
      - A step with nothing to do is ``ok`` instead of ``skipped``.
      - Add a timer that renews certificates, in ``examples/renewal``.
      - Recommend etcd 3.5.37, 3.6.18 and 3.7.5, and warn about older targets.
      - Show the systemd form of a cron expression.
      - The role calls fewer and smaller modules.
      - Warn about every unknown ``etcd_cluster_*`` variable.
      - restore - accept a file on a host, and list the backups.
      - status - show the newest backup, and whether a WAL reaches it.
      - status, check - add the findings ``corruption_check_failed``, ``inspection_failed``,
        ``host_not_inspected`` and ``name_unresolved``.
      - status, check - offer only playbooks that would run.
      - test bed - add the Molecule driver ``molecule-etcd``, and clusters on systemd
        hosts.
      release_summary: Restores to a point in time, encrypts backups, and keeps secrets
        out of verbose output.
      security_fixes:
      - Credentials in off-site commands and download URLs appeared at ``-v`` and
        in callbacks, and the play's ``environment`` at ``-vvv``. Replace them.
      - Over SSH on ansible-core 2.21 or older, ``-vvv`` or such a ``log_verbosity``
        printed the root password of a cluster with timers, sometimes in Base64. Delete
        that output, and change the password.
      - With the same verbosity, ``adopt`` printed the CA's key if a certificate had
        expired, also in check mode. Finish the adoption, and rotate the CAs.
    release_date: '2026-12-31'
  0.5.0:
    changes:
      breaking_changes:
      - '**A member that has lost its vote is unhealthy**, with the finding ``vote_lost``.
        Replace it.'
      - '**Recipients after an SSH key in the same item were ignored.** Check the
        records of your backups, and take a new one.'
      - A full disk or an unknown failure of age is ``path_unusable`` instead of ``snapshot_damaged``.
      - A learner that is receiving a snapshot is awaited, and is ``learner_not_ready``
        instead of ``learner_not_live``.
      - A membership change does not wait if that cannot help, and waits only 15 s
        for a stalled join.
      - A play that skips hosts is refused with ``needs_all_hosts``, and other unusable
        plays with ``play_unsupported``.
      - A removal by a rounded ``member_id`` fails with ``ambiguous_identity``.
      - An HTTPS endpoint whose etcd has exited is ``connection_refused`` instead
        of ``tls_error``.
      - 'In check mode, ``state: promoted`` predicts the promotion of an unregistered
        or unstarted member.'
      - The result of a replay has its own name. To restore one that has its backup's
        name, copy it to another.
      - Without ``/metrics``, a promotion tests the learner's peer URLs from the task's
        host.
      - Without ``etcd_cluster_name``, ``backup`` uses the directory of the deployed
        name.
      - '``check`` fails with ``offsite_unencrypted`` if an encrypting cluster uploads
        plaintext.'
      - '``healthy`` is false under any alarm, including that of a removed member.'
      - '``monitor`` fails with ``needs_all_hosts`` if a host has failed earlier in
        the play.'
      - '``restore`` and ``recover`` refuse a snapshot that fills the quota with ``quota_exceeded``.'
      - '``strategy: free`` is refused with ``strategy_unsupported`` in every changing
        operation.'
      bugfixes:
      - A failed preflight quotes etcd's whole error.
      - An unreachable host neither crashes a playbook nor ends it early under ``any_errors_fatal``.
      - Compact and defragment a replayed database.
      - Encrypted backups count when directories are selected, and results of replays
        do not.
      - Next steps name the variable or timeout to change.
      - Print no warnings for changes that were only considered.
      - Report a disk that is slow now as ``slow_disk``, and name it in refusals.
      - Show the protections that a run removes.
      - The diagnosis recognizes restart loops, reads rotated logs, and ignores earlier
        runs of etcd.
      - The execution environment includes ``age``.
      - deploy, replace - a repeated join tolerates a learner that starts meanwhile.
      - etcd_gate - ignore a stale ``etcd_network_active_peers`` after a partition.
      - restore - a repeated point-in-time restore does not restore again.
      - status - missing variables do not make a cluster unhealthy.
      - status, check - tell unstarted, re-added and renamed members from those that
        have lost data.
      - status, check - the first finding has a step that works, and restarts no other
        member.
      - test bed - report an unusable Docker engine or option once.
      minor_changes:
      - Accept age's recipients file, and identities with a BOM, indentation, UTF-16
        or mixed keys.
      - Internal modules - add return values to ``client_files``, ``etcd_certificate_plan``,
        ``etcd_host_info`` and ``member_discovery_info``.
      - Molecule scenarios - ``molecule test`` works in a fresh clone.
      - Name the age version that a post-quantum key needs.
      - etcd_cluster_info - add ``receiving_snapshot`` and ``links_unverified``.
      - etcd_member - a removal warns about remaining alarms.
      - etcd_member - return the ``environment`` of an unstarted voter that the quorum
        needs, and wait for its start.
      - restore - add ``etcd_cluster_restore_keys``, which copies selected keys into
        the running cluster.
      - restore - group the deletions, and print the command that undoes each group.
      - restore - verify and replay a backup on the machine that has it.
      - status, check - warn about etcd's security advisories.
      release_summary: Restores selected keys without an outage, and keeps backups
        encrypted until you turn that off.
      security_fixes:
      - An encrypting cluster without recipients is refused with ``recipients_missing``,
        unless they are a literal ``[]``. Run ``deploy`` with them, delete plain ``*.db``
        copies, and rotate exposed secrets.
    release_date: '2027-01-01'
  0.6.0:
    changes:
      breaking_changes:
      - '**Update your copies of the join and removal plays**, which could succeed
        without their result.'
      - '**Verify that restored Kubernetes objects exist.** A key restore reads them
        again, and adds ``would_be_garbage_collected`` and ``deletion_in_progress``.'
      - A certificate that only a wrong clock invalidates is ``certificate_unusable``.
      - A lost host that Ansible has dropped from the play causes ``host_unreachable``,
        not ``needs_all_hosts``.
      - A run that discards data refuses a misspelled limit with ``misspelled_variable``.
      - Accepting ``another_learner``, ``learner_not_ready`` or ``data_lost`` overrides
        no other check.
      - Another tool's unit that sets both a flag and its variable is neither started
        nor adopted.
      - Forced snapshots do not hide ``raft_files_unread``.
      - 'In a test bed scenario, use ``driver.name: default`` and ``driver.testbed``.'
      - Large files take a second SSH connection without compression. Set ``ssh_args``
        to prevent that.
      - Many tasks have new names. Update ``--start-at-task`` and callbacks.
      - Scenarios run ``prepare.yml``, ``side_effect.yml`` and ``cleanup.yml``. With
        ``molecule-etcd``, add them to ``test_sequence``.
      - The four main scenarios use the Docker driver's playbooks, and hosts such
        as ``default-etcd1``.
      - '``vote_lost`` needs agreeing Raft files. Members that contradict the others
        are ``votes_differ``.'
      bugfixes:
      - A refusal names ``--limit`` or ``serial`` only if the run uses it.
      - An election during a query makes no member unhealthy, and a slow disk's advice
        comes first.
      - Compare a restored cluster with a backup even if all keys were rewritten.
      - Diagnose a removed etcd 3.4 member as ``member_removed``.
      - Do not warn about conditions that the run resolves.
      - Read another tool's settings and directories by etcd's own rules.
      - The summary says how each timer has changed.
      - Wait for a new voting member's first start, and for the election after it.
      - What a run, a timer or a snapshot module reports as done survives a power
        loss, including installed binaries.
      - '``member_marked_removed`` names the member whose database is wrong.'
      - deploy - refuse packages whose etcd does not run with ``binary_unavailable``.
      - etcd_alarm, etcd_defrag, maintain - fix a ``TypeError`` on Python 3.8.
      - maintain - the largest prefixes include keys from before a restore.
      - restore - list one group of deletions for each command.
      - restore_keys - warn that ``etcd_cluster_forget`` has no effect.
      - test bed - ``molecule login`` works, and ``create`` warns about ignored settings.
      major_changes:
      - With ``etcd_cluster_backup_wal_interval``, hosts upload their new writes.
        A restore replays them, also up to a time, and ``check`` monitors them.
      minor_changes:
      - Add the playbook and entry point ``restore_keys``.
      - Internal modules - add ``flush`` to ``etcd_host_lease``, and drop their examples.
      - Support ansible-core 2.14, and refuse older versions of it or of Python with
        a code.
      - etcd_member - warn about members that are down if a removal matches none.
      - etcd_member, etcd_gate - next steps name the missing option or step.
      - restore - compute fewer and faster checksums.
      - status, check - report ``binary_unusable``, and the controller's ``clock_skew``.
      - test bed - add the image kind ``plain``, and ``etcd-testbed releases --which``.
      release_summary: Adds a WAL archive and the playbook ``restore_keys``, and supports
        ansible-core 2.14.
    release_date: '2027-01-03'
  0.7.0:
    changes:
      breaking_changes:
      - '**A forked archive restores the continued history**, or is refused with ``wal_incomplete``.'
      - '**A restore that would ignore neighboring increments is refused** with ``later_writes_exist``.
        Restore the whole download.'
      - '**Check restored Services and claims.** An address, port or volume that a
        newer object holds is refused with ``allocation_conflict``.'
      - '**Check the data of past point-in-time restores.** A replay is compared with
        checkpoints, and refused with ``replay_differs``.'
      - '**Disks are tested with a write.** A member that fails it is not stopped,
        with ``disk_read_only`` or ``disk_error``.'
      - A host without its off-site program or configuration is refused with ``offsite_unusable``.
      - With a WAL archive, a host takes a new backup after its timers are updated,
        and when etcd's version changes.
      - '``restore_keys`` without variables saves a snapshot, lists the deletions
        in its history, and succeeds.'
      bugfixes:
      - A refused command is not its own next step.
      - A unit in a restart loop does not count as running.
      - The WAL archive runs while its member waits for quorum.
      - The installed README has no links into a checkout.
      - The role works in a failed block's ``always`` section before ansible-core
        2.17.
      - etcd_alarm, maintain - avoid compactions that lose keys (https://github.com/etcd-io/etcd/issues/22376).
      - maintain - the summary lists compactions, freed space and disarmed alarms.
      - monitor - handle a member without a TCP URL.
      - restore - on new hosts, accept ``end`` without increments, and a root password
        that they change.
      - restore_keys - group OpenShift's objects with their namespace, and a deleted
        prefix separately.
      - status, check - call an archive restorable only if ``restore`` accepts it.
      - test bed - ``molecule destroy`` works with invalid options.
      minor_changes:
      - Warn about an untested ansible-core.
      - etcd_alarm - return ``compacted_revision``.
      - etcd_backup - add ``replay_with``, ``until``, ``max_age``, ``output`` and
        ``accept`` for a drill.
      - etcd_snapshot_restore - add ``verified_sha256``.
      - restore, etcd_backup - verify each snapshot's pages once, and its copies by
        SHA-256.
      - restore, restore_keys - accept a directory, and a time as in a backup's name.
      - restore_keys - add ``etcd_cluster_restore_revision``, and exceptions in the
        selection.
      - status, check - report ``unix_socket_only``.
      - test bed - allow any platform name, pre-releases of etcd, and Podman.
      release_summary: Verifies replays, restores a downloaded bucket, and undoes
        a deletion without a backup.
      security_fixes:
      - On etcd 3.4, the WAL archive uploaded new passwords in clear text unless it
        had recipients. Update the timers, change those passwords, and delete the
        plain increments.
    release_date: '2027-01-04'
  1.0.0:
    changes:
      breaking_changes:
      - '**Check the data of past restores and recoveries**, which may lack writes
        that another file had. Such a run is refused, also in ``restore_keys``, drills
        and modules. To restore an older state, accept ``later_writes_exist``. Make
        every backup directory readable.'
      - '**Compare the members'' data** with ``check``, because a backup may have
        a value that changed on one disk. Allow more time for new backups, which compare
        two members.'
      - '**Create users for clients without prefixes**, or unset the root password,
        before you restore or recover data without authentication. The run enables
        it, which needs bcrypt on the hosts.'
      - '**Keep each snapshot''s record or name.** A restore revokes expired leases
        with their keys, and all leases if the age is unknown. With ``etcd_snapshot_restore``,
        set ``min_lease_ttl``.'
      - '**Remove backups and keys from git** with ``git rm --cached``, and change
        any pushed secrets. Their directories are ignored, so add encrypted CAs with
        ``git add --force``.'
      - '**Rename the rotation variables** ``etcd_cluster_keep_old_authorities`` to
        ``etcd_cluster_keep_old_ca``, and ``etcd_cluster_rotate_authorities`` to ``etcd_cluster_rotate_ca``.
        Do not accept ``misspelled_variable`` for them.'
      - '**Set a root password if clients have prefixes**, or accept ``prefixes_not_enforced``.'
      - '**Update the off-site command.** Replace ``{directory}`` with ``{path}``,
        set ``etcd_cluster_backup_recipients`` or a literal ``[]``, and run ``deploy``.
        Then delete ``encrypted/`` in each host''s backup directory, and look for
        plain copies.'
      - Expect ``data_too_old`` from a drill if the WAL archive has stopped, and ``offsite_failed``
        instead of ``archive_behind`` if its uploads fail. To replay with a program
        named ``download``, give its path.
      - 'Expect ``state: promoted`` to fail for an unhealthy voting member.'
      - Expect a backup without quorum to be saved as stale, and to fail. If v2 keys
        exist or are unreadable, accept ``v2_keys`` for all backups and snapshots.
      - For a member name that is also another member's host, use the ID or accept
        ``ambiguous_name``.
      - Give a Raft index instead of ``etcd_cluster_restore_until=end`` to leave out
        entries that no member has recorded as committed.
      - Give certificates, keys and passwords as regular files, not pipes, and within
        the limits.
      - Handle ``keys_differ``, ``no_keys_selected`` and ``verification_failed`` if
        ``restore_keys`` may leave no selected key with the source's value. Accept
        ``unmatched_pattern`` if one of several patterns may match no key.
      - If a directory has files from before and after a past restore, select the
        cluster as ``DIRECTORY@CLUSTER``, also in a drill.
      - If the role relied on ``ETCDCTL_*`` variables on the hosts or in the play's
        ``environment``, set its own variables instead. Only the modules and the inventory
        plugin still read them.
      - 'In ``etcd_backup``, set ``allow_plaintext: true`` for a plain upload, and
        instead of ``recipients: []``.'
      - In modules, quote numeric keys and passwords, correct invalid ``ETCDCTL_INSECURE_*``
        values, and set ``endpoints`` beside ``ETCDCTL_DISCOVERY_SRV``.
      - 'Install dnf''s versionlock plugin, or set ``etcd_cluster_hold_packages: false``.'
      - Quote ``-e`` values that have spaces, and rename unknown variables that resemble
        a protection.
      - 'Quote numeric names and CA passphrases. For an existing cluster or CA, give
        the number as Ansible has read it: ``"83"`` for ``0123``.'
      - Remove ``hosts`` and ``handshakes`` from calls of ``status_table`` and ``cluster_findings``,
        and pass their other options by name.
      - Remove ``restore`` from plays that run regularly, or set a new ``etcd_cluster_restore_again``.
        Repeating it after keys have changed causes ``already_restored``.
      - Replace calls of internal plugins, and of ``evaluate``, ``role_check``, ``log_complaints``
        and ``same_release``, with the role or Ansible's own plugins.
      - Run ``status`` or ``check`` instead of ``etcd_host_info`` and ``etcd_served_certificate``,
        and ``deploy`` instead of ``member_certificates``. Instead of ``etcd_ca_info``,
        read a rotation's stage from the CA directory. Replace the lookup ``pem``
        with ``ansible.builtin.file``, which does not convert files.
      - 'Set ``etcd_cluster_backup_keep: 7`` if the controller should delete backups.
        Give hosts space for daily and recent ones.'
      - To repeat a removal while a member is down or resembles the request, accept
        ``member_may_remain``. For peer URLs that match in part, expect that code
        or ``member_not_found`` instead of ``ambiguous_identity``.
      - Update scripts that read ``snapshot.hash``, which is ``null``, or expect ``TIME.db``.
        The longer names still match ``*.db`` or ``*.db.age``, and sort by time.
      - 'Use ``etcd_alarm_info`` to list alarms: ``etcd_alarm`` requires ``state:
        absent``. Use the entry point ``plan`` instead of ``preview``, and the option
        ``certificates`` of ``etcd_certificate_check`` instead of ``wanted`` and ``hosts``.'
      - Use the exit code or the ``findings`` of ``check`` and ``cluster_findings``,
        whose text has no ``FAILURE:`` and ``WARNING:`` lines.
      - With the Molecule driver, rename variables that clash with its new ones. Plain
        ``etcdctl`` asks another member if the host's etcd is down.
      bugfixes:
      - A lease file that cannot be written gives ``path_unusable``.
      - Backups that are uploaded to one directory in the same second do not overwrite
        each other.
      - Clusters that share a backup directory do not hide each other's failures and
        newest backup.
      - Creating the CAs keeps an existing ``.gitignore``, and hides no other files
        from git.
      - Discovery refuses an oversized configuration file instead of using its first
        part.
      - Fail if the etcd packages cannot be held.
      - Frequent lease revocations neither cost a replay its checkpoints, nor make
        a database look damaged.
      - Next steps omit a start or replay of destroyed data, and membership changes
        that ``etcd_member`` would refuse.
      - Refuse a number as a name or a CA passphrase, because YAML may have changed
        it.
      - Refuse a plaintext deployment once all peers use TLS, and no longer advise
        it there. It stopped a member until the rollback, or added one that could
        not join.
      - Refuse an oversized file, a FIFO or a deeply nested directory with ``limit_exceeded``,
        instead of exhausting the memory, hanging or crashing.
      - Refuse with ``would_not_start`` to stop a member whose database ends before
        its Raft snapshot (etcd issue 21636).
      - Scheduled backups, etcd_snapshot, etcd_backup and etcd_data_dir_snapshot fail
        if the snapshot lacks v2 keys, unless ``v2_keys`` is accepted.
      - The role's results are no longer corrupted by a password that occurs in them,
        so it also accepts one that occurs in a member's name or URL.
      - The test bed's writer keeps writing when the cluster or the machine is slower
        than its rate.
      - etcd_alarm, etcd_defrag, etcd_downgrade - fail if the membership lock keeps
        expiring, instead of retrying without end.
      - etcd_backup - refuse with ``masked_result`` instead of storing a name or record
        in which Ansible has masked a password.
      - etcd_cluster_info - report an unreachable peer URL also in the first seconds
        after a member has started.
      - etcd_data_dir_snapshot - give the snapshot the member's last Raft index, so
        that a replay skips no entry.
      - etcd_snapshot_restore - refuse with ``leases_may_be_expired`` to restore keys
        with long leases unless ``min_lease_ttl`` is set.
      - migrate_tls - advise starting a stopped member, instead of a deployment that
        undoes the migration.
      - restore - order the clusters in a directory by the record that each restore
        writes, instead of by clocks.
      - restore - refuse the target ``end`` if no WAL can be read, instead of taking
        the backup for the latest state.
      - restore, restore_keys - the memory of a replay and of a key restore does not
        grow with each key.
      - restore_keys - after ``allocation_conflict``, the printed command leaves out
        objects that would create an omitted claim anew.
      - restore_keys - keep a lock or leader key that a client holds with another
        lease, even with ``keys_differ``.
      - restore_keys - list the deletions of a cluster with 500,000 leases, and match
        many patterns as fast as one.
      - restore_keys - refuse a list of patterns with ``unmatched_pattern`` if one
        of them matches no key.
      - restore_keys - wait up to three minutes until Kubernetes has reserved restored
        node ports and cluster IPs.
      - status, check - report a host whose etcd configuration cannot be read, and
        diagnose the others.
      - status, check - report a member's failed disk instead of ending with ``Task
        failed``.
      minor_changes:
      - A root password file, a list of checksums and the key of a private CA may
        be in UTF-16.
      - Each call of the role that may change a host is logged in its journal under
        the identifier ``ansible-quorum.etcd``, without arguments.
      - Molecule driver - plain ``etcdctl`` works on every host, also with TLS and
        authentication. Add the variables ``etcd_data_dir``, ``etcd_ca_file``, ``etcd_cert_file``
        and ``etcd_key_file``, and the state ``unreachable``.
      - The error for a cron expression in a schedule gives an example instead of
        a translation.
      - The playbooks are faster, because the role starts no ``AnsibleModule`` for
        its own work on the hosts, and the controller caches the collection's bytecode
        in ``~/.ansible``.
      - The refusal of another tool's backup directory names an intact snapshot in
        it.
      - ansible-doc lists the role's common variables once, under the entry point
        ``main``.
      - check - print the findings as ``status`` does, with one finding for a problem
        that the jobs of several hosts share.
      - etcd_backup - a drill names the etcd release that it needs, and ``replay_with=download``
        fetches it.
      - etcd_snapshot, etcd_backup, etcd_data_dir_snapshot - return ``snapshot.is_stale``.
      - etcd_snapshot_restore - add the option ``origin``, and return ``revoked_keys``.
      - restore - say in the plan and the summary when the data ends.
      - restore_keys - the commands for an encrypted history need no identity while
        the cluster still has the revision.
      - rotate_certificates - refuse a misspelled variable that decides which CAs
        remain trusted.
      - show - the module is public.
      release_summary: No restore, recovery or drill leaves behind a write that a
        reachable file shows, unless you confirm the loss. Before you upgrade, read
        ``docs/reference/upgrade-notes.md``.
      removed_features:
      - The modules ``evaluate``, ``role_check`` and ``etcd_certificate_plan``, the
        filters ``log_complaints`` and ``option_problems``, and the test ``same_release``.
      - The role's internal modules, filters and lookups, except ``role_options``,
        ``role_step`` and ``role_value``. They include ``etcd_host_info``, ``etcd_served_certificate``,
        ``etcd_ca_info``, ``member_certificates`` and ``pem``.
      - status_table, cluster_findings - the options ``hosts`` and ``handshakes``,
        and positional arguments.
      security_fixes:
      - The error for an invalid off-site command does not show its arguments.
      - etcd_backup - an empty list of recipients, which a template can yield, does
        not turn encryption off. Add the option ``allow_plaintext``.
    release_date: '2027-01-09'
  1.1.0:
    changes:
      breaking_changes:
      - '**If you have rotated CA keys that were in Ansible Vault**, earlier versions
        wrote the new keys in plaintext. If you pushed them, encrypt them and rotate
        the CAs again.'
      - '**Update the backup timers** with ``deploy``, or on another tool''s cluster
        with ``backup`` and its schedule. Until then, the timers can delete backups
        that ``etcd_cluster_backup_keep_days`` should keep, and can fill etcd''s disk.'
      - A repeated removal is no longer refused just because another member is down.
        Remove ``member_may_remain`` from ``accept`` and ``etcd_cluster_accept`` if
        you added it for that, because it also hides a removal that misses its member.
      - A restore to ``end`` now keeps the writes that arrive until the members stop.
        If clients are still writing, it replays the WAL again while the cluster is
        down. Plan for a longer outage, or stop the clients first.
      - A snapshot without a recorded time, or a stale one, no longer loses all its
        leases. Its age is that of the file, and at least one hour. Keep the modification
        time when you copy such a file, or name it after its time.
      - A task now fails instead of writing a plain key, password or snapshot over
        a file that git tracks or that is in Vault. Run the ``git rm --cached`` that
        it names, or encrypt the CA keys.
      - Backups on etcd's disk now leave a reserve. The default retention deletes
        the oldest backups for it, and other backups fail. If that disk is nearly
        full, add space or move the backups first.
      - If ``etcd_cluster_packages`` names a file, a URL or a provided name, the package
        may not be held. ``check`` reports that until you run ``deploy``.
      - If a cluster was created again on the same addresses, a restore of the old
        one's backup is refused because of the new one's files. To go back to the
        old cluster, accept ``later_writes_exist``.
      - In ``recover`` and in a restore to ``end``, a member's data counts as at least
        one hour old, unless a live quorum or a backup shows that it is newer. Expect
        clients with shorter leases to get new ones.
      - 'In a scenario on the Molecule driver, the inventory no longer overrides a
        host''s connection variables, such as ``ansible_host`` and ``ansible_user``,
        or the driver''s ``etcd_*`` variables. Set them in the play instead. A host
        that is not among the ``platforms`` is unreachable, so that no scenario reaches
        a real machine: add it there.'
      - 'On another tool''s cluster with ``etcd_cluster_tls: true``, ``check`` requires
        TLS with client certificates on every client and peer listener. Unset the
        variable, or list an intended plaintext URL in ``etcd_cluster_listen_client_urls``.'
      - Playbooks no longer stop a static pod whose script sources its settings. Put
        the flags into the manifest.
      - Removing the retention variables no longer lowers a host's retention. Set
        a lower value instead.
      - The inventory plugin and ``etcd_alarm_info`` fail if their endpoints belong
        to several clusters, or show a split brain. Remove the wrong endpoints.
      - '``check`` fails with ``authentication_bypassed`` if the common name of a
        server certificate is an etcd user. Turn the gateway off, or replace the certificates.'
      - '``check`` now fails if a member''s next start would fail or do harm (``would_not_start``),
        or if a drop-in overrides the inventory''s settings (``settings_overridden``).
        That includes another tool''s unit that awaits ``systemctl daemon-reload``.
        Run it once, and follow its next steps.'
      - '``check`` now fails with ``tls_disabled`` between ``migrate_tls`` and the
        ``deploy`` that closes ``http``. Finish the migration, or expect that failure
        in your monitoring.'
      - '``deploy`` and ``etcd_authentication`` refuse a new root password of more
        than 72 bytes, because bcrypt uses no more. Choose a shorter one.'
      - '``etcd_cluster_backup_keep_days`` alone now keeps every backup of those days.
        With a frequent schedule, add disk space, or also set ``etcd_cluster_backup_keep:
        7``.'
      - '``etcd_data_dir_snapshot`` now reads ``data_dir`` even if ``dest`` exists,
        so it fails if the member runs or its data is gone. To only verify the file,
        use ``etcd_snapshot`` with ``state: verified``. A snapshot from an earlier
        release is set aside once, so leave room for a second file.'
      - '``etcd_member`` now knows the name of a member that it has registered, before
        its first start. If a task removes such a member by ``peer_urls``, give it
        that ``name`` or none. Register each new member under a name of its own.'
      - '``etcd_snapshot_restore`` finds a snapshot''s age by itself, so the refusal
        ``leases_may_be_expired`` no longer exists. Remove any handling of that code,
        and any ``min_lease_ttl`` that you set only to avoid it.'
      - '``etcd_snapshot_restore`` refuses with ``revision_too_large`` if the replaced
        database has a higher revision than the new cluster. Set the ``min_revision``
        that the refusal names on all members.'
      - '``etcd_snapshot`` with ``state: present`` now contacts the cluster even if
        ``dest`` exists. To verify a file while the cluster is down, use ``state:
        verified``.'
      - '``restore_keys`` leaves out a leased key that was deleted by itself, such
        as a released lock. To restore it, name it without ``*``.'
      bugfixes:
      - Molecule driver, main scenarios - show the log of a container or member that
        fails to start.
      - No next step is only to fix the problem. After a file error, it names the
        permissions, the free space, the mount or the path, whichever has caused it.
      - The next step for a running member that lags, has an alarm or is a learner
        is no longer to start it or to check its log.
      - The next step of a module omits a task of ``etcd_member``, ``etcd_alarm``,
        ``etcd_defrag`` or ``etcd_downgrade`` that would be refused, and says what
        resolves that refusal.
      - check - fail if a drop-in overrides the inventory's settings, or if a temporary
        etcd does not start with files that have changed since the member started.
      - check - fail while any client, peer or HTTP listener lacks the inventory's
        TLS, also after ``migrate_tls`` and on another tool's cluster, and while any
        member has authentication disabled.
      - check, status - log lines that name no cause, such as ``request stats``, are
        no longer shown as evidence.
      - check, status - report a member whose next start would fail or do harm, such
        as one with ``force-new-cluster`` in its configuration. ``check`` used to
        pass, although a restart was refused.
      - etcd_alarm - disarm an accepted ``CORRUPT`` alarm in a full cluster, instead
        of refusing with ``member_unhealthy``.
      - etcd_alarm - the advised removal of a corrupt member is no longer refused
        if the alarm was raised for other members.
      - etcd_backup - a drill states an etcd release as needed only if the files record
        it. It no longer warns that a binary is not the cluster's version if that
        is unknown.
      - etcd_cluster role - hold the installed packages that ``etcd_cluster_packages``
        stands for, also for files, URLs and provided names, and the package that
        has the etcd binary. The hold is read back, and ``check`` and ``deploy`` notice
        a missing one with dnf and zypper too.
      - etcd_cluster_info - ``healthy`` is false if the endpoints belong to several
        clusters.
      - etcd_data_dir_snapshot - an existing ``dest`` counts only if it was made from
        the data that is now in ``data_dir``. Any other snapshot is renamed to the
        path in ``set_aside``, and a new one takes its place. ``rehearse_with`` also
        applies to an existing snapshot.
      - etcd_member - advise a restart instead of a check of the network if etcd has
        working connections marked as inactive.
      - etcd_member - promote a learner while voting members have the ``NOSPACE``
        alarm, as ``etcd_alarm`` advises for a full cluster. Each module used to refer
        to the other.
      - etcd_member, remove, replace - a repeated removal is no longer refused because
        another member is down, if it has an ID, or a name or peer URL of the same
        form as that member's.
      - etcd_members inventory plugin, etcd_alarm_info - fail if the endpoints belong
        to several clusters or show a split brain, instead of describing one of them.
      - etcd_snapshot - with ``state=present``, an existing ``dest`` counts only if
        it is a snapshot of the cluster at ``endpoints``. Any other snapshot is renamed
        to the path in ``set_aside``, and a new one takes its place.
      - etcd_snapshot, etcd_backup, backup - a snapshot that stays on the disk of
        a running member leaves the same reserve, and a temporary one up to 256 MiB.
        Otherwise the task is refused with ``too_little_room``.
      - recover - the plan and the summary name the lost members and say to keep their
        hosts off, even if those have left the group. They also say to add members
        if the new cluster tolerates no failure.
      - recover, etcd_data_dir_snapshot - use the intact data of a member that was
        removed from the cluster, instead of refusing it with ``data_damaged``.
      - remove, restore, recover - a static pod stays stopped if a copy of its manifest,
        such as ``etcd.yaml.backup``, is in the same directory. The kubelet used to
        start the copy, after a wipe as an empty cluster.
      - restart, reboot, deploy - do not start a member of the role with ``force-new-cluster``
        in its files. It used to drop the other members.
      - restart, remove, restore, recover - the refusal names a static pod's manifest
        whose settings cannot be read, instead of saying that no kubelet runs etcd.
      - restore - a restore to ``end`` keeps the writes that the members acknowledge
        between the replay and their stop. They used to be lost.
      - restore - each alternative to a failed replay is now a command with the confirmation
        that it needs.
      - restore, etcd_backup - a file that the identity cannot decrypt is no longer
        called damaged, and the refusal for the resulting gap names the identity.
      - restore, etcd_backup - a replay to ``end`` is refused if a later backup shows
        a change of users or roles that it lacks.
      - restore, etcd_backup - the late increments of a member that was stopped, or
        has a wrong clock, are no longer taken for a fork.
      - restore, recover - a backup whose time is in the future no longer loses the
        leases that are longer than one hour.
      - restore, recover, deploy, etcd_snapshot_restore, etcd_authentication - refuse
        a new root password of more than 72 bytes with ``limit_exceeded``, instead
        of cutting it or failing after other changes.
      - restore, recover, etcd_backup, etcd_snapshot_restore - the files of an earlier
        cluster with the same ID are no longer taken for later writes, or offered
        as the latest state.
      - restore, recover, status - the command for the latest state has the confirmations
        that it needs, and says if that state is of another history.
      - restore_keys - a printed command accepts ``other_cluster_backup`` and ``unmatched_pattern``
        where it needs them, and says if its backup is of another cluster or history.
        The advice to accept a code keeps the codes that were already accepted.
      - restore_keys - leave out a key with a lease that has a later deletion of its
        own, unless a pattern without ``*`` names it. A released lock used to return,
        and every client waited for it.
      - restore_keys - the command for later puts no longer restores fewer keys than
        the refused run. A second command adds the keys that only the backup has.
      - restore_keys - the search for later puts is exact for more than 10,000 selected
        keys, and ignores the backups of another history with the same cluster ID.
      - scheduled backups - ``etcd_cluster_backup_keep_days`` without ``etcd_cluster_backup_keep``
        keeps all backups of those days. The default number of 7 deleted most of them.
      - scheduled backups - leave the reserve of the WAL archive free on the disk
        of etcd, instead of filling it. Under the default retention, they and the
        WAL archive delete the oldest backups to make room. Otherwise the backup fails,
        which ``check`` reports. Small backups are exempt.
      - scheduled backups - the default retention no longer deletes backups that a
        value from an earlier run would keep, including the ``keep`` and ``keep_days``
        of a module that writes to the same directory. Those values are recorded in
        the file ``.retention`` there.
      - status - name the commands that replace a corrupt member that has raised the
        alarm for the others, instead of a ``maintain`` run that is refused.
      - status - the advised removal of a member with wrong data no longer overrides
        the quorum check if the remaining members cannot reach each other. With several
        wrong members, each removal is judged after the earlier ones.
      minor_changes:
      - Molecule driver - create a container for each host of an ordinary inventory,
        if the scenario has no ``platforms``.
      - Molecule driver, main scenarios - work with a mounted socket, a TCP port or
        ``ssh://``, where the engine sees none of the client's files and the client
        has no route to the containers.
      - etcd_member - a promotion confirms the connections to the learner from its
        heartbeats, usually in two seconds instead of five to ten.
      - etcd_member - add the options ``data_dir`` and ``wal_dir``, which refuse lost,
        old and foreign data at once, and return ``needs_start``.
      - etcd_member - the name selects a member that this collection has registered,
        even before its first start. A lease without keys records it.
      - recover - ``etcd_cluster_recover_from`` also takes the inventory name of the
        member's host, or the member's ID.
      - restore_keys - take a backup of a cluster that the running one has replaced
        without ``other_cluster_backup``, such as the one that ``restore`` has just
        made.
      release_summary: A safe join with ``etcd_member`` is register, start and promote,
        and an interrupted membership play can be run again.
      security_fixes:
      - Molecule driver, scenarios - the inventory's ``ansible_host``, its other connection
        variables and its ``etcd_connection`` no longer send a scenario to a real
        machine. A host without a container is unreachable.
      - check, status - report ``authentication_bypassed`` if etcd's HTTP gateway
        lets clients without a login act as the user whom the common name of a provided
        or adopted server certificate names.
      - etcd_cluster role, etcd_backup - ask git before writing a plain key, password
        or backup into a checkout. A ``.gitignore`` with exceptions such as ``!*.*``,
        or one that is a link, no longer exposes the file. No plain secret replaces
        a file that git tracks or that is in Ansible Vault.
      - rotate_certificates - a CA key that replaces one in Ansible Vault is encrypted
        with the same secret and vault ID before it is written. It was written in
        plaintext, which ``git commit -a`` published if the old key was tracked.
    fragments:
    - 1.1.0.yml
    - goals.yml
    - later-writes.yml
    - module-advice.yml
    - molecule-engine.yml
    - next-start.yml
    - recover.yml
    - recovery-advice.yml
    - restore-keys.yml
    - restore-leases.yml
    - retention.yml
    - secrets.yml
    release_date: '2027-01-10'
