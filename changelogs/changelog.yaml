ancestor: null
releases:
  0.1.0:
    changes:
      deprecated_features:
      - etcd_certificate_check - ``wanted`` and ``hosts`` will be removed in 10.0.0.
        Use ``certificates`` or ``etcd_certificate_plan``.
      - etcd_cluster role - ``etcd_cluster_rotate_authorities``, ``etcd_cluster_keep_old_authorities``
        and the entry point ``preview`` will be removed in 10.0.0. Use ``etcd_cluster_rotate_ca``,
        ``etcd_cluster_keep_old_ca`` and ``plan``.
      - etcd_host_info - ``certificates[].authority`` will be removed in 10.0.0. Use
        ``certificates[].ca``.
      - etcd_served_certificate - ``certificate``, ``key``, ``served_at`` and ``accepted_by``
        will be removed in 10.0.0. Use ``certificates``.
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
      release_summary: The first release. If you used an earlier checkout, read ``docs/reference/upgrade-notes.md``
        first.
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
      - '**Default directories have moved.** With ``-i DIRECTORY``, new CAs are stored
        beside it; move an existing ``etcd-ca`` there to stop Ansible''s warnings.
        If the hosts are listed in a subdirectory, move backups and monitoring files
        too, and update Prometheus.'
      - '**Spaces after commas are removed from list flags.** Expect a rolling restart
        if ``etcd_cluster_settings`` has any.'
      - A CA rotation stops while a managed client's process is older than the new
        CA. Restart the client, or accept the refusal.
      - A drop-in with other ``ETCD_*`` variables than the inventory is refused. Move
        them to ``etcd_cluster_settings``.
      - A new member uses the network of the existing ones, and a new cluster prefers
        ``ansible_host`` to the default route. Override this with ``etcd_cluster_address``
        or ``etcd_cluster_network``.
      - A takeover that would drop a unit directive or variable is refused. Add it
        to ``etcd_cluster_unit_settings``, or accept the loss.
      - Reissue provided certificates and CAs with a negative serial number, which
        etcd rejects.
      - 'The role uses pipelining; with sudo''s ``requiretty``, set ``ansible_pipelining:
        false``. Your own tasks and reboot hooks no longer inherit it, and need ``true``.'
      - With ``ETCDCTL_PASSWORD``, remove ``:PASSWORD`` from ``ETCDCTL_USER``.
      - '``adopt`` adds no sandbox, and keeps certificates that it cannot issue. See
        ``etcd_cluster_sandbox`` and ``etcd_cluster_certificates``.'
      - '``ansible_become`` no longer applies on the controller. If root owns the
        CA or monitoring directory, ``chown -R`` it.'
      - '``backup`` and ``maintain`` show differences only with ``--diff``.'
      - '``etcd_cluster_info`` does not report a split cluster as ``healthy``.'
      - '``etcd_cluster_unit_settings`` refuses ``WatchdogSec``, ``RuntimeMaxSec``
        and ``LimitCPU`` unless they are off, and an empty ``Environment``, ``EnvironmentFile``
        or ``ExecStartPost``. Remove them.'
      - '``etcd_member`` needs ``member_id`` to update a member whose registered host
        is an unresponsive endpoint.'
      bugfixes:
      - all modules and playbooks that change a cluster or store a backup - refuse
        with ``split_brain`` if several processes run with one member ID, such as
        hosts that were started with etcd's defaults, or a cloned host. ``status``,
        ``check`` and ``etcd_cluster_info`` report it.
      - etcd_certificate_check - reports a negative serial number, a duplicate extension
        and a critical key identifier, which OpenSSL accepts and etcd rejects.
      - etcd_cluster - ``check`` reports a managed client whose processes do not use
        the delivered files.
      - etcd_cluster - a CA rotation waits until the processes of a managed client
        have started with the new CA, also when the run is repeated or the reload
        command has no effect.
      - etcd_cluster - refuse with ``would_lock_out_clients`` to close plaintext,
        or any other last endpoint of a managed client, until its processes have started
        with the delivered endpoints. A Patroni that was only reloaded after ``migrate_tls``
        lost etcd and demoted its primary.
      - etcd_cluster role - ``adopt`` keeps all unit directives, environment variables,
        certificate lifetimes and the backup schedule, refuses what it would lose,
        and keeps a copy of the unit.
      - etcd_cluster role - ``check`` and ``status`` report a member that has no data,
        or that runs on deleted or replaced files. ``restart`` refuses it with ``data_lost``.
      - etcd_cluster role - a member that stops or restarts during discovery is no
        longer taken for a process without a unit, which caused a wrong ``managed_elsewhere``
        refusal.
      - etcd_cluster role - a new member without ``etcd_cluster_address`` joins the
        network of the existing members, or is refused with ``address_unusable``.
        It used to listen on ``ansible_host``.
      - etcd_cluster role - a package installation no longer leaves the link ``etcd.service.replaced``.
      - etcd_cluster role - a replacement on the same host no longer asks you to update
        the clients.
      - etcd_cluster role - do not escalate privileges on the controller if ``ansible_become``
        is set.
      - etcd_cluster role - do not remove or replace another tool's ``etcd-backup.timer``.
      - etcd_cluster role - if the hosts are listed in a subdirectory of the inventory,
        store backups and monitoring files beside the inventory, and save adopted
        variables where Ansible loads them.
      - etcd_cluster role - in a container, inspecting a member that systemd is just
        starting no longer fails with ``Permission denied``.
      - etcd_cluster role - pipelining applies only to the role's own tasks, and no
        longer overrides ``ansible.cfg``.
      - etcd_cluster role - refuse with ``not_understood`` instead of replacing a
        unit whose settings cannot be read.
      - etcd_cluster role - set ``ETCD_UNSUPPORTED_ARCH`` where etcd needs it.
      - etcd_cluster role - spaces after commas in list settings such as ``cipher-suites``
        no longer reach etcd.
      - etcd_cluster role - start the units that depend on etcd again after it was
        stopped.
      - etcd_cluster role - store new CAs beside an inventory that is a directory.
        Existing ones inside it stay in use.
      - etcd_cluster role - the summary lists the data that ``remove`` deletes, the
        backups that the retention deletes, and the data that remains on the hosts.
      - etcd_cluster role - use the host's own address if ``ansible_host`` is a floating
        IP, and refuse an ``etcd_cluster_address`` on which the host cannot listen
        before anything is installed.
      - etcd_cluster role - verify that a restarted member runs with its new settings,
        and refuse a drop-in that overrides them with ``settings_overridden``.
      - etcd_cluster_info - a split cluster is no longer ``healthy``.
      - etcd_cluster_info, etcd_alarm - members are hashed one at a time, so that
        damaged databases cannot crash several at once. The comparison also works
        during a compaction and at the compacted revision.
      - etcd_cluster_plan - remove a learner whose host has another address now, and
        add the host again.
      - etcd_member - a repeated removal by ``name`` and ``peer_urls`` succeeds if
        the members share a name, and an addition under a shared name asks for a unique
        one.
      - etcd_member - refuse to add a host that runs on a copy of a member's data,
        or to move that member's peer URLs to it. A change of peer URLs needs ``member_id``
        if an endpoint on the member's former host does not respond.
      - modules - if ``ETCDCTL_PASSWORD`` is set, the whole value of ``ETCDCTL_USER``
        is the user name, as in etcdctl.
      - modules - with ``transport=grpc``, an unreadable trust store is a ``tls_error``
        instead of a traceback.
      - modules - with ansible-core 2.22, an ``ETCDCTL_USER`` that may contain a password
        is masked in the host's log.
      - modules, etcd_cluster role - lists that are given as text have one syntax.
        Modules read ``[a,b]`` as two items, and role variables may have one item
        per line.
      deprecated_features:
      - evaluate, role_check - the role no longer uses these modules. They will be
        removed in 10.0.0.
      - log_complaints filter, same_release test - the role no longer uses them. They
        will be removed in 10.0.0.
      major_changes:
      - Clients - a certificate, the CA bundle and current endpoints for each client,
        with ready settings for kube-apiserver and Patroni.
      - Deployment - install a verified release that ``etcd_cluster_version`` selects.
      - Existing clusters - discover and operate the clusters of kubeadm, Kubespray,
        autobase, Pigsty, Debian and k3s, and adopt those that run under systemd.
      - Output - a summary of every change, also for ``set_stats``, short refusals,
        and progress messages.
      - Reboots - the ``reboot`` playbook reboots one host at a time.
      minor_changes:
      - The collection no longer depends on ``community.crypto``. Install that yourself
        if your own playbooks use it.
      - client_files - add the options ``processes`` and ``force_reload``, and the
        return values ``endpoints`` and ``processes``.
      - etcd_cluster role - ``--limit`` selects the members to change in ``deploy``,
        ``plan``, ``restart``, ``reboot`` and ``upgrade``.
      - etcd_cluster role - ``check`` compares the members' data (see ``etcd_cluster_check_hashes``),
        and warns about etcd versions with a known fault.
      - etcd_cluster role - ``etcd_cluster_maintain_schedule`` runs maintenance from
        a timer on the hosts.
      - etcd_cluster role - ``etcd_cluster_validate_certs`` allows the playbooks to
        operate members with ``auto-tls``.
      - etcd_cluster role - ``remove`` takes a member ID in ``etcd_cluster_member``,
        for a member that has never started.
      - etcd_cluster role - ``replace`` also rebuilds other members that have lost
        their data, if ``data_lost`` is accepted.
      - etcd_cluster role - ``replace`` rebuilds a member on its own host if another
        tool manages its systemd unit, and leaves that tool's files unchanged.
      - etcd_cluster role - ``restart`` does not test the configuration of a member
        that is unchanged since its start.
      - etcd_cluster role - a failed task's message is its cause, and ``backup`` and
        ``maintain`` show differences only with ``--diff``.
      - etcd_cluster role - add ``etcd_cluster_network``, the subnet or interface
        on which new members get their address.
      - etcd_cluster role - add ``etcd_cluster_sandbox``, and allow ``Install``, ``EnvironmentFile``
        and ``ExecStartPost`` in ``etcd_cluster_unit_settings``.
      - etcd_cluster role - add the value ``host`` of ``etcd_cluster_certificates``,
        for files that something else maintains on the hosts. ``adopt`` uses it if
        the role cannot issue certificates.
      - etcd_cluster role - every member gets ``etcdctl.sh``, which runs etcdctl with
        its endpoints and certificates.
      - etcd_cluster role - next steps name role variables and playbook commands instead
        of module options, and on another tool's cluster only playbooks that work
        there. Modules name their own options.
      - etcd_cluster role - operate members that systemd starts through a script,
        a launcher or ``docker run``.
      - etcd_cluster role - runs fewer tasks, and ``-v`` shows why each one ran or
        was skipped. Some task names have changed.
      - etcd_cluster role - the new playbook ``uninstall`` removes a cluster from
        its hosts.
      - etcd_cluster role - with ``etcd_cluster_textfile_dir``, the hosts export metrics
        about certificates, backups, maintenance and alarms. The alert rules and the
        dashboard use them.
      - etcd_host_info - ``service.unchanged_since_start`` reports whether a restart
        would start what is already running.
      - etcd_host_info - return ``set_aside``, the directories in which restores have
        kept the previous data.
      - etcd_member - return a learner's progress in ``refusal.progress`` when its
        promotion is refused.
      - member_service - ``state=enabled`` enables a unit, and reloads systemd if
        necessary.
      - plugins - the short description of each building block of the role starts
        with ``Internal:``.
      - status_table filter - add the option ``findings``.
      release_summary: Operates the clusters of other tools, manages clients, and
        adds timers and alerts. If you used an earlier version, read ``docs/reference/upgrade-notes.md``
        before you install it.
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
      - '**Clusters with the same name get separate directories.** If a neighboring
        inventory has the same cluster name, new CAs and backups get a suffix; update
        jobs that copy them. If two clusters share CAs, copy the directory and set
        ``etcd_cluster_ca_dir`` for each before a CA rotation.'
      - '**Do not finish an interrupted restore with an earlier release.** ``restore``
        kills the old members, and starts at a high Raft index and above the replaced
        revision, which can add several billion.'
      - '**Manual edits of a job''s units are overwritten.** Move them to drop-ins.'
      - '**Secrets are deleted on a host that leaves.** ``remove`` and ``replace``
        delete the role''s keys, certificates and timers there. Give other programs
        their own keys.'
      - '**The check_mode keyword applies to the whole role.** ``check_mode: false``
        makes changes under ``--check``, so remove it.'
      - A maintenance timer defragments only its own member. Run ``maintain`` to give
        every host one.
      - A masked unit is refused. Run ``systemctl unmask``.
      - A wipe keeps data that is not a replica of the running cluster as ``member-before-wipe-TIME``.
        Delete it afterwards.
      - An unreachable host causes ``host_unreachable`` and exit code 2, not 4.
      - If ``cipher-suites`` has only RSA suites, ``deploy`` replaces ECDSA keys without
        a restart.
      - Ports, endpoints and directories of another etcd instance are refused. Correct
        them, or use separate inventories. After ``uninstall``, select an instance
        with another unit name by ``etcd_cluster_service`` or ``etcd_cluster_data_dir``.
      - Steps on the controller use Ansible's own Python, even with ``-e ansible_python_interpreter``.
      - The ``hash`` of a snapshot with over 150,000 key revisions is ``null``, because
        hashing pauses writes.
      - Timers no longer start etcd. ``deploy`` corrects them, or ``backup`` on another
        tool's cluster. Until then, they are a ``drift`` warning.
      - Unless accepted, playbooks refuse another cluster name or retired CAs (accept
        these in ``deploy``), a restart on a full or read-only disk, the loss of v2
        keys, a change of provided CAs that locks out a managed client, replacing
        a shared binary, and a reboot that costs another cluster its quorum.
      - Without CA keys, ``deploy`` installs no CA bundles, and a run that must sign
        refuses with ``ca_lost``.
      - '``adopt`` renews expired certificates in the previous tool''s files, and
        keeps ``*.before-renewal``.'
      - '``check`` fails for more findings, such as a missing timer or a wrong root
        password. Run it with the deployment''s variables. It hashes only a small
        database, unless ``etcd_cluster_check_hashes`` is ``true``.'
      - '``database_only`` includes the WAL entries that can be replayed.'
      - '``restore`` and ``recover`` refuse a wrong root password (set ``etcd_cluster_previous_root_password``),
        and reload and verify managed clients (skip them with ``etcd_cluster_clients:
        []``). If a password change is pending, run ``deploy`` before repeating a
        restore.'
      - '``restore`` refuses members that reject the login or TLS handshake, unless
        ``etcd_cluster_backup_before_change`` is ``false``.'
      bugfixes:
      - Modules detect the endpoints of a second cluster also when authentication
        is enabled.
      - etcd_backup, etcd_data_dir_snapshot - replay the WAL whenever it reaches back
        to the database, also in ``recover``.
      - etcd_cluster role - ``adopt`` restores the role's unit if the previous tool
        has overwritten it without a restart.
      - etcd_cluster role - ``check`` fails if a timer has an outdated root password.
      - etcd_cluster role - ``deploy`` starts a stopped majority with authentication
        enabled, and restores edited or deleted files of scheduled jobs.
      - etcd_cluster role - ``maintain`` and its timer no longer fill a disk with
        a failed defragmentation. Each timer defragments only its own member.
      - etcd_cluster role - ``recover`` does not count a member with a damaged database
        towards a quorum that could return.
      - etcd_cluster role - ``remove``, ``replace`` and ``restore`` name their required
        variable instead of crashing.
      - etcd_cluster role - ``restore`` and ``recover`` start above the revision of
        the cluster that they replace.
      - etcd_cluster role - ``restore`` and ``recover`` treat a member that rejects
        the login or the TLS handshake as running.
      - etcd_cluster role - ``restore`` detects a wrong root password before it stops
        a member.
      - etcd_cluster role - ``restore`` warns if it cannot back up a cluster without
        quorum, and continues if all databases are damaged.
      - etcd_cluster role - ``restore``, ``recover`` and ``uninstall`` lose v2 keys
        only if ``v2_keys`` is accepted.
      - etcd_cluster role - ``status`` and ``check`` do not report another cluster's
        backup as the newest one.
      - etcd_cluster role - ``upgrade`` and ``downgrade`` refuse to replace a binary
        that another etcd on the host uses (``would_affect_other_etcd``), and a rollback
        keeps a binary that another process runs.
      - etcd_cluster role - a client's ``systemctl`` reload command no longer starts
        a stopped etcd on its host.
      - etcd_cluster role - a member is not stopped if its disk is full or read-only,
        or its unit is masked.
      - etcd_cluster role - a next step keeps the codes that the run has already accepted.
      - etcd_cluster role - a repeated ``recover`` starts the members on new hosts,
        and sets up the clients and timers.
      - etcd_cluster role - a run names the unusable certificates that it replaces,
        and the restarts, before its plan.
      - etcd_cluster role - a run that changes only timers or certificates no longer
        says that there is nothing to do.
      - etcd_cluster role - a wipe sets aside data that may be the only copy, and
        a wipe after an earlier ``uninstall`` takes a backup.
      - etcd_cluster role - accept an inline ``!vault`` password or passphrase with
        ``roles`` on ansible-core 2.18.
      - etcd_cluster role - after ``uninstall``, the playbooks no longer take another
        cluster on the same hosts for the inventory's. ``restore`` replaced its data.
      - etcd_cluster role - by default, ``check`` no longer pauses writes to hash
        a large database.
      - etcd_cluster role - connection variables that depend on ``inventory_hostname``
        no longer send a step to the wrong host, and no connection variable applies
        to the steps on the controller.
      - etcd_cluster role - do not write file contents to the journal of a host.
      - etcd_cluster role - every entry point obeys the keyword ``check_mode`` as
        it does ``--check``. ``uninstall`` removed packages in such a play.
      - etcd_cluster role - every playbook refuses ports, endpoints and directories
        that belong to another instance on the host than the selected one. ``backup``
        and ``check`` could work on the wrong cluster.
      - etcd_cluster role - installing or removing packages no longer masks, enables
        or stops the ``etcd.service`` of another cluster, and does not run needrestart.
      - etcd_cluster role - logged-in clients no longer hang after a restore. Managed
        clients are reloaded and verified.
      - etcd_cluster role - managed clients keep working when ``deploy`` creates CAs
        or switches provided ones.
      - etcd_cluster role - no next step advises wiping another cluster's member on
        a new host.
      - etcd_cluster role - no playbook changes or backs up a group whose hosts run
        several clusters, or a cluster with another name (``cluster_name_mismatch``).
        ``uninstall`` could wipe such hosts.
      - etcd_cluster role - on ansible-core 2.21 and 2.22, ``--limit`` works, a failure
        prints one error, and a run prints no deprecation warning.
      - etcd_cluster role - programs such as ``ctr`` and the clients' reload commands
        are also found in ``/usr/local/bin``, ``/opt/bin``, ``/snap/bin`` and the
        ``sbin`` directories if ``PATH`` omits them.
      - etcd_cluster role - refuse every strategy that is derived from ``free``, such
        as ``mitogen_free``.
      - etcd_cluster role - server and peer certificates get RSA keys if ``cipher-suites``
        allows no others. ECDSA keys locked out TLS 1.2 clients, and ``deploy`` now
        replaces them without a restart.
      - etcd_cluster role - the backup and maintenance timers no longer start a stopped
        etcd. Installed timers are corrected without a restart, also by runs that
        do not set their schedule.
      - etcd_cluster role - the backup before a change is rehearsed with the member's
        present binary, and the backup timer follows a version change to another directory.
      - etcd_cluster role - the default CA and backup directories are found whether
        the inventory is given as a file, a directory or a link.
      - etcd_cluster role - the host of a removed member can rejoin after a CA rotation.
      - etcd_cluster role - the playbooks offer ``remove``, not ``deploy``, for a
        dead member outside the group.
      - etcd_cluster role - the playbooks query the cluster from a host with valid
        certificates, if there is one.
      - etcd_cluster role - timers keep working after a distribution upgrade removes
        their Python interpreter. The playbook that installed a timer corrects it
        in its next run.
      - etcd_cluster role - timers no longer get a login that etcd rejects.
      - etcd_cluster role - when lost hosts return after a recovery or restore, the
        new cluster is known as their successor.
      - etcd_cluster role - without a quorum, ``check`` no longer counts a dead member
        outside the group as available.
      - etcd_member - ``state=promoted`` no longer creates a Raft entry to test the
        learner in check mode.
      - etcd_member, etcd_gate, etcd_restart, etcd_cluster role - a member that catches
        up by snapshot becomes ready although no client writes. In your own join playbook,
        start etcd with ``no_block``.
      - etcd_recovery_plan - do not report that no write is lost if there are v2 keys,
        or if the survivor is behind.
      - etcd_served_certificate - an unreachable port is no longer reported as a rejected
        certificate.
      - etcd_snapshot - do not hash more than 150,000 key revisions, which paused
        writes.
      - etcd_snapshot, etcd_backup - warn that v2 keys are left out.
      - modules - if members advertise only wildcard or loopback client URLs, refusals
        say to list all endpoints or to correct the URLs.
      - release_archive - download in a module process, because a network call can
        crash Ansible's worker on macOS.
      deprecated_features:
      - etcd_alarm - ``state=listed`` will be removed in 10.0.0. Use ``etcd_alarm_info``.
      major_changes:
      - Diagnosis - ``status`` and ``check`` name the cause, its evidence and the
        repair.
      - Identification - no run changes another cluster than the inventory's, or undoes
        a newer state.
      - Recovery - replace lost CAs, reset the root password, and replay the WAL after
        a power cut.
      minor_changes:
      - etcd_alarm, etcd_defrag - add ``disks``, with which a defragmentation without
        room is refused.
      - etcd_cluster role - ``adopt`` renews another tool's expired certificates if
        it has the CA key.
      - etcd_cluster role - ``deploy`` changes the root password with ``etcd_cluster_previous_root_password``,
        resets a lost one, and updates the timers.
      - etcd_cluster role - ``maintain`` names the largest key prefixes if live data
        fills the quota.
      - etcd_cluster role - ``plan`` lists everything that ``deploy`` would change.
        ``check`` fails if a timer, authentication, TLS or a client's access from
        the inventory is missing, and warns about other differences.
      - etcd_cluster role - ``restore`` compares the snapshot with the data that it
        replaces, can replace its root password, and stops writes for a shorter time.
      - etcd_cluster role - ``status`` and ``check`` show every cluster in the group,
        with its hosts and revision.
      - etcd_cluster role - ``status``, ``check`` and failed starts name the cause,
        its evidence and the repair. Plays get them in ``etcd_cluster_diagnosis.findings``.
      - etcd_cluster role - ``upgrade`` and ``downgrade`` move a member to another
        ``etcd_cluster_program_dir`` with every installation source.
      - etcd_cluster role - a new cluster gets CA and backup directories with a suffix,
        such as ``etcd-ca/etcd@prod``, if a sibling inventory or another etcd on the
        hosts would have the same ones.
      - etcd_cluster role - an unreachable host is refused with the possible next
        steps (``host_unreachable``).
      - etcd_cluster role - managed hosts record the cluster's name, its ID, the IDs
        that it replaced and its retired CAs.
      - etcd_cluster role - plans name the other etcd instances that a run starts
        or stops. ``reboot`` waits for their units, and refuses to cost their cluster
        its quorum.
      - etcd_cluster role - the CA directory is needed only for signing, and ``rotate_certificates``
        replaces lost CAs.
      - etcd_cluster role - the plan names the host, directory, cluster ID, revision
        and size of the data that a run discards.
      - etcd_cluster_info - add ``count_keys``.
      - etcd_cluster_info - return ``findings``, compare the members' revisions, and
        report slow disks, slow peers and frequent leader changes.
      - etcd_data_dir_info - return ``directory.replay``.
      - etcd_data_dir_info - return ``v2_keys``.
      - etcd_host_info - ``certificates[].key_type`` makes a certificate with another
        type of key due for renewal.
      - etcd_host_info - return ``disks``, ``service.masked`` and, on request, ``evidence``.
      - etcd_host_info - return ``enabled`` and ``starts_member`` for each timer.
      - etcd_host_info - return the host's ``time``.
      - etcd_snapshot_restore - add ``min_raft_index``, and options that verify or
        replace the root password.
      - etcd_snapshot_restore - add the option ``min_revision``.
      - member_discovery_info - add ``uninstalled_file``.
      - modules - add the connection option ``previous_password``, with which ``etcd_authentication``
        changes the password.
      release_summary: Protects a cluster with a past, names the cause of a failure,
        and recovers from lost CAs, passwords and disks. If you used an earlier version,
        read ``docs/reference/upgrade-notes.md`` before you install it.
      security_fixes:
      - etcd_cluster role - ``remove`` and ``replace`` delete the role's private keys,
        timers and copies of the root password on the host that leaves.
      - etcd_cluster role - an older copy of the CA directory no longer makes the
        members trust a retired CA (``ca_stale``).
    modules:
    - description: List the alarms of an etcd cluster
      name: etcd_alarm_info
      namespace: ''
    release_date: '2026-12-29'
  0.4.0:
    changes:
      breaking_changes:
      - '**A cluster that was grown with learners may tolerate fewer failures than
        reported.** Run ``status`` or ``etcd_cluster_info`` on it. Members that cannot
        reach each other now lower ``fault_tolerance``, make ``healthy`` false, and
        block the operations that depend on them.'
      - '**A learner whose peer URLs were updated on etcd 3.5 or 3.6 can lose its
        vote at a restart.** Replace such a member. On 3.6, ``etcd_member`` refuses
        the update: remove the learner and add it again.'
      - '**Earlier versions printed secrets in verbose output.** Delete such logs,
        and rotate the root password, adopted CAs, and off-site or mirror credentials,
        as the changelog''s security fixes describe.'
      - '**Run the first deploy with all variables.** The hosts record their names.
        Later runs that lack them are refused, and ``check`` fails. Move them beside
        the inventory, or accept ``variables_not_loaded``.'
      - A learner is promoted only if the voting members can connect to it. Correct
        its peer URL, or accept ``peer_url_unreachable``. ``release`` is also checked
        for a registered learner.
      - A peer port in ``endpoints`` fails with ``not_etcd``, instead of ``transport_unavailable``
        or ``tls_error``. Use the client port.
      - A wipe also keeps a replica that differs from the others or cannot be compared.
        Delete ``member-before-wipe-*`` when no longer needed.
      - Every failure of the role has a ``refusal`` or an ``error``. Match its code,
        because ``msg`` has changed.
      - '``data_differs`` and ``member_corrupt`` name a member only if independent
        copies show that it is wrong. Otherwise ``member`` is ``null`` and the refusal
        is ``corruption_undecided``; compare the members'' keys.'
      bugfixes:
      - etcd_cluster role - ``would_replace_data`` advises starting members only if
        some are stopped.
      - etcd_cluster role - a module's exception is shown, instead of ``Unexpected
        _Failure error``.
      - etcd_cluster role - a run that had not loaded the variables of the deployment,
        such as ``group_vars`` beside the user's own playbook, removed the scheduled
        backups and reset etcd's settings. The hosts now record the names of the variables
        and their sources, and such a run is refused with ``variables_not_loaded``.
      - etcd_cluster role - progress messages count the time of the task, and no longer
        restart with each module call.
      - etcd_cluster role - the diagnosis counts the promoted members of a cluster
        before etcd 3.5.20, and recognizes the limit of open files, names that do
        not resolve, etcd 3.7 on the data of 3.5, and a v2 request in the WAL.
      - etcd_cluster role - the diagnosis no longer advises discarding data or a member
        because of a changed directory or address in the inventory, ``--limit``, an
        error of the inspection, or a failure with earlier data.
      - etcd_cluster role - the summary of ``remove`` also names the host to take
        out of the group if it is unreachable, if the member is given by its ID, and
        in check mode.
      - etcd_cluster role - the variables that ``adopt`` saves are flushed to disk,
        and their file keeps its owner and group.
      - etcd_cluster role, etcd_cluster_info, etcd_alarm - an intact member is no
        longer called damaged because the initial corruption check stops it, or because
        a wrong member and its copy outvote it. Following that advice could leave
        the wrong value on every member. The role compares the databases of all members,
        including stopped ones.
      - etcd_cluster role, etcd_cluster_plan - a cluster name may have decomposed
        accents. Both forms confirm ``forget``, identify the same cluster, and find
        the same CA and backup directories on the controller.
      - modules - the error for a wrong peer URL or endpoint says what responds there,
        such as another cluster, the other port, or the same port without TLS.
      - modules, etcd_cluster role - promotions, removals, restarts and the fault
        tolerance take into account members that cannot reach each other. ``etcd_cluster_info``,
        ``status`` and ``check`` report them as ``peer_url_unreachable``.
      major_changes:
      - backup - with ``etcd_cluster_backup_recipients``, every backup on the controller
        or off-site is encrypted with age. ``etcd_cluster_backup_identity`` decrypts
        it on the controller. The options of ``etcd_backup`` are ``recipients`` and
        ``identity``.
      - restore - ``etcd_cluster_restore_until`` replays a member's WAL on the backup,
        up to a Raft index or to the last committed write. Check mode lists the deletions
        since the backup, each with the value that stops before it.
      minor_changes:
      - Add a systemd timer for the controller that renews due certificates and reports
        failures (``examples/renewal``).
      - In a checkout, ``make test`` runs only the fast tests. ``make test PART=rest``
        runs the others that CI requires.
      - etcd 3.5.37, 3.6.18 and 3.7.5 are the tested and recommended versions. The
        list of known issues includes their fixes.
      - etcd_cluster role - ``-vvv`` no longer shows the SSH command or the raw output
        of a step. To debug a connection, run ``ansible HOST -i inventory.yml -m ansible.builtin.ping
        -vvvv``.
      - etcd_cluster role - ``status`` and ``check`` ask the planner of a playbook
        before they offer it, and have the new findings ``corruption_check_failed``,
        ``inspection_failed``, ``host_not_inspected`` and ``name_unresolved``.
      - etcd_cluster role - a step with nothing to do is ``ok`` instead of ``skipped``,
        which ansible-core 2.23 deprecates for actions. Adding, promoting, updating
        and removing a member print one line each.
      - etcd_cluster role - calls fewer and smaller modules, mainly in a first deployment.
      - etcd_cluster role - its refusals and failed verifications all have a code
        and a next step. The new codes are ``invalid_variable``, ``inventory_differs``,
        ``binary_unavailable``, ``strategy_unsupported``, ``verification_failed``,
        ``client_failed`` and ``job_failed``. A refusal lists every problem that its
        check found.
      - etcd_cluster role - the error for a cron expression in a schedule shows the
        systemd calendar expression.
      - etcd_cluster role - warns about every unknown ``etcd_cluster_*`` variable,
        and not only about likely typos.
      - etcd_cluster_plan, etcd_cluster role - an upgrade to an earlier patch release
        than 3.5.37, 3.6.18 or 3.7.5 warns that a power loss after a defragmentation
        may bring back the old database. It is not refused.
      - etcd_member - a promotion observes the voters' connections to the learner
        for some seconds, also in check mode, because etcd's metrics show a fault
        up to 5 s late.
      - restore - ``etcd_cluster_restore_from`` may be a file on a host, such as a
        scheduled backup. Without a usable path, the refusal lists the backups.
      - status - shows the path of the newest backup, including those on the controller,
        and whether a WAL reaches back to it.
      - test bed - a scenario can combine ``cluster`` with systemd hosts. Idle hosts
        then have the unit ``etcd`` too, and hosts that are reached over SSH do not
        require ``community.docker``.
      - test bed - add the Molecule driver ``molecule-etcd``, which starts a cluster
        in a given state for the scenarios of another project. See the guide "Testing
        your playbooks".
      release_summary: Restores from a backup on a host or to a point in time (``etcd_cluster_restore_until``),
        and encrypts backups with age (``etcd_cluster_backup_recipients``, ``etcd_cluster_backup_identity``).
        Keeps secrets out of verbose output, and counts members that cannot reach
        each other. If you used an earlier version, read the security fixes and ``docs/reference/upgrade-notes.md``
        before you install it.
      security_fixes:
      - etcd_cluster role - do not print or log secrets in verbose output. You are
        affected if you ran an earlier version over SSH on ansible-core 2.21 or older,
        with ``-vvv`` or more or with such a ``log_verbosity``. Delete that output,
        also from ``ANSIBLE_LOG_PATH``, CI and AWX. If others could read it, rotate
        the secrets in the next entries. Searching for them is not enough, because
        some were printed in Base64.
      - etcd_cluster role - on a cluster with timers, such a run printed the root
        password when it changed, reset or restored it. ``check`` printed a timer's
        configuration, with the password, if it differed from the inventory. Set ``etcd_cluster_root_password``
        to a new password and ``etcd_cluster_previous_root_password`` to the exposed
        one, and run ``ansible-playbook -i inventory.yml quorum.etcd.deploy``. On
        another tool's cluster, use ``etcdctl user passwd root``.
      - etcd_cluster role - on every ansible-core, credentials in the arguments of
        an off-site command or in the URL of ``etcd_cluster_mirror`` or ``etcd_cluster_archive``
        could appear at ``-v``, and at any verbosity in callbacks that record whole
        results. The variables of the play's ``environment`` were printed at ``-vvv``.
        Replace such credentials at their provider, update them in the inventory,
        and run ``quorum.etcd.deploy``.
      - etcd_cluster role - such a run of ``adopt``, also with ``--check``, printed
        the private key of the CA if a certificate had expired. Finish the adoption,
        and run ``ansible-playbook -i inventory.yml quorum.etcd.rotate_certificates
        -e etcd_cluster_rotate_ca=true``. If you have clients that are not in ``etcd_cluster_clients``,
        follow "Other clients" in the TLS guide instead.
    release_date: '2026-12-31'
  0.5.0:
    changes:
      breaking_changes:
      - '**A member that has lost its vote was reported as healthy.** Run ``status``
        on a 3.5 or 3.6 cluster in which a learner''s peer URLs were ever updated.
        Such a member now lowers ``fault_tolerance``, fails ``check`` and ``state:
        promoted``, and blocks restarts that need its vote, until you replace it.'
      - '**If one item of the recipients had further keys after an SSH key, only that
        SSH key can decrypt.** Check ``recipients`` in the records of your backups,
        and take a new one. Keys after a line break or a comma are now used, and a
        key within the SSH key''s comment is refused.'
      - '**Run deploy or backup once with the recipients.** The hosts then record
        that the cluster encrypts. Until then, only its timers and the controller''s
        backups show that.'
      - '**With blank or missing recipients, 0.4.0 stored and uploaded plain backups.**
        If you encrypt backups, find such copies and delete them.'
      - A full disk or an unknown failure of age during a decryption is ``path_unusable``
        instead of ``snapshot_damaged``.
      - A learner that is receiving a snapshot is ``learner_not_ready`` instead of
        ``learner_not_live``. Its finding is the warning ``receiving_snapshot`` instead
        of ``member_unhealthy``.
      - A membership change no longer waits for ``wait_timeout`` if that cannot help.
        It fails at once if it would still be refused after the wait. It waits only
        15 s for another member's join that makes no progress, if that learner has
        stopped or the task removes a dead member.
      - A play that skips the role on some hosts of the group, such as with ``when``,
        is refused with ``needs_all_hosts``. It planned as if those hosts had left
        the group. Other plays that cannot work are refused with ``play_unsupported``.
      - A point-in-time restore with 0.4.0 saved its result under the name of the
        backup that it started from. That name now selects the original backup; to
        restore the result itself, copy it to another name. If the result was deleted,
        repeating that restore is refused with ``already_restored``.
      - A removal by a ``member_id`` that was rounded to a floating-point number fails
        with ``ambiguous_identity`` instead of reporting ``ok``.
      - An HTTPS endpoint whose etcd has just exited, or whose proxy has no backend,
        is ``connection_refused`` instead of ``tls_error``.
      - Deleting ``etcd_cluster_backup_recipients`` no longer ends encryption, and
        a run that would store plaintext is refused with ``recipients_missing``. Set
        it to a literal empty list for one run.
      - 'In check mode, ``state: promoted`` predicts the promotion of a member that
        is not registered or has not started. ``state: present`` succeeds without
        quorum for the unstarted voter that would restore it.'
      - New hosts that are restored from an encrypted backup count as an encrypting
        cluster. For a copy with plain backups, such as staging, set ``etcd_cluster_backup_recipients``
        to ``[]``.
      - 'With ``strategy: free``, ``maintain``, ``remove`` and the other operations
        that change a cluster of several hosts fail with ``strategy_unsupported``.
        Every host made the change at the same time. Use ``strategy: linear``.'
      - Without ``/metrics`` at the client URLs, a promotion is refused if the task's
        host reaches a voting member's peer port but not the learner's. If only that
        host is barred from the port, accept ``peer_url_unreachable``.
      - Without ``etcd_cluster_name``, the first ``backup`` of a cluster that was
        deployed as ``orders`` goes to ``etcd-backups/orders``. If its newest backup
        is already in ``etcd-backups/etcd``, later ones go there too until you set
        the variable.
      - '``check`` fails with ``offsite_unencrypted`` if a timer uploads plaintext
        although the cluster encrypts. That was a ``drift`` warning. Run ``deploy``
        with the recipients.'
      - '``etcd_backup`` without recipients is refused if the cluster''s newest backup
        in ``dest`` is encrypted. For a plain backup there, set ``recipients`` to
        ``[]``.'
      - '``healthy`` is false while any alarm is active, including that of a removed
        member.'
      - '``monitor`` fails with ``needs_all_hosts`` if a host of the group has failed
        earlier in the play. It dropped that host from Prometheus''s targets. To include
        an unreachable host, use the playbook, or a play without ``gather_facts``.'
      - '``restore`` and ``recover`` refuse a snapshot that fills the quota. Raise
        the quota, or accept ``quota_exceeded``.'
      bugfixes:
      - An HTTPS endpoint whose etcd has just exited, or whose proxy has no backend,
        is reported as ``connection_refused`` instead of as a rejected client certificate.
        A member in a crash loop could make ``restore`` fail with ``tls_error``.
      - Molecule scenarios - ``molecule test -s role_killed`` no longer requires ``QUORUM_ETCD_HOPS``.
      - Next steps name the variable or option to change, such as ``etcd_cluster_member_name``
        for a renamed host.
      - The execution environment includes ``age`` on Fedora, Debian and Ubuntu.
      - The next steps of ``slow_peer`` and ``leader_changes`` name the timeouts to
        change, instead of a preset that explicit settings override.
      - backup, etcd_backup - if one item of the recipients had further keys after
        an SSH key, only that SSH key could decrypt the backup. Now every key is used,
        or the input is refused.
      - deploy, replace - a repeated join no longer fails if the earlier learner starts
        between the inspection and the plan.
      - etcd_backup - blank or omitted ``recipients`` are refused with ``recipients_missing``
        if the cluster's newest backup in ``dest`` is encrypted.
      - etcd_cluster role - ``status`` no longer calls a cluster unhealthy because
        the run lacks variables or has another cluster name, and ``backup`` finds
        the cluster's directory without ``etcd_cluster_name``.
      - etcd_cluster role - a condition that skips some hosts of the group no longer
        yields a plan for the others alone. ``status`` reports such hosts as not inspected
        instead of unreachable, and ``run_once`` no longer appears as a split brain.
      - etcd_cluster role - a failed trial of a new configuration quotes etcd's whole
        error, even if etcd is still logging. The error was sometimes missing or cut
        off.
      - etcd_cluster role - a member in a restart loop is no longer reported as ``member_stopped``
        if its next attempt begins during the inspection.
      - etcd_cluster role - a run no longer prints the warnings of a change that it
        has only considered, or warns that ``etcd_cluster_backup_result`` is unknown.
        The summary names CA keys only if they exist, and lists earlier data once.
      - etcd_cluster role - encrypted backups were ignored when the role selected
        the cluster's backup directory and CA directory, and retention and ``status``
        took the result of a replay for a backup.
      - etcd_cluster role - in a play with ``any_errors_fatal``, an unreachable host
        no longer ends ``status``, ``check``, ``backup``, ``maintain``, ``remove``
        or ``recover`` early.
      - etcd_cluster role - playbooks that need every host refuse with ``host_unreachable``
        if the first host of the group is unreachable. They crashed before.
      - etcd_cluster role - show the timers, encryption, recipients, off-site copies,
        rehearsals, retention and sandbox settings that a run removes before the change,
        also with ``--check`` alone.
      - etcd_cluster role - the diagnosis finds a failure in a log file that has just
        been rotated, and a running member's warnings in its log file or pod log.
      - etcd_cluster role - the diagnosis no longer takes a log line of an earlier
        run of etcd as the cause. With a log file and ``log-level`` above ``info``,
        a repaired member that was later stopped was ``data_damaged``, with ``replace``
        as its next step.
      - etcd_cluster_info - ``healthy`` is false under the alarm of a removed member,
        or one without a member ID.
      - etcd_cluster_info - a member that Raft treats as a learner no longer counts
        as a voting member. The playbooks also find it in the members' databases.
      - etcd_cluster_info - report a disk that is slow now as ``slow_disk``, after
        any uptime and before the findings that it causes. It is then also in ``concerns``,
        which lists failures before warnings.
      - etcd_cluster_plan - the refusal of the strategy ``free`` has the code ``strategy_unsupported``.
      - etcd_gate - no longer refuse to stop a member only because ``etcd_network_active_peers``
        has stayed at 0 after a partition.
      - etcd_member - a removal by a ``member_id`` that was rounded to a floating-point
        number fails with ``ambiguous_identity`` and names the member, instead of
        reporting ``ok``. Other states, ``etcd_leader`` and ``etcd_defrag`` also name
        the member.
      - etcd_member - name the disk instead of the network if slow syncs cause a refusal.
      - etcd_member - wait for a learner as long as it is receiving its snapshot,
        up to ``wait_timeout``. Before, a transfer below 10 MiB/s failed as if the
        learner were dead. Gates, ``status`` and ``replace`` also recognize the transfer.
      - etcd_member - without ``/metrics`` at the client URLs, test the learner's
        peer URLs before the promotion.
      - etcd_member, etcd_gate - wait up to ``wait_timeout`` for the first start of
        a voting member that the quorum needs, instead of failing with ``no_quorum``
        after 5 seconds.
      - restore and recover playbooks - a snapshot that filled the quota gave a cluster
        that was reported as healthy, but rejected writes. It is now refused with
        ``quota_exceeded`` before any member stops.
      - restore and recover playbooks, etcd_data_dir_snapshot - a replayed database
        could be many times larger than that of any member, and exceed the quota.
        It is now compacted and defragmented.
      - restore playbook - a repeated point-in-time restore with ``etcd_cluster_restore_again``
        restored again if the saved result had been deleted. Every host now keeps
        a record of the restore.
      - restore playbook - no listed entry restored a deleted Kubernetes namespace,
        and the list of backups recommended the newest one, which may already lack
        the data.
      - restore playbook - the result of a replay was saved under the name of its
        backup. If the backup was on another host, later runs used the result instead,
        so an interrupted restore was refused with ``wal_mismatch`` while all members
        were down, and no earlier entry could be chosen. Results now have their own
        names, and those of version 0.4.0 no longer hide their backups.
      - restore, etcd_backup - a full disk or an unknown failure of age is ``path_unusable``,
        and no longer ``snapshot_damaged``.
      - status, check - a member that never started is ``member_unstarted`` instead
        of ``data_lost``.
      - status, check - a member that was added again while its host still has the
        old data no longer counts as outside the inventory.
      - status, check - a playbook that would refuse is dropped without the other
        remedies of its step. ``recover`` is not offered if no host has usable data.
      - status, check - a split cluster no longer also gets findings about its peer
        URLs and members.
      - status, check - give working steps for members outside the group, lost hosts
        whose member has another name, damaged learners, and repairs that an unfinished
        join blocks.
      - status, check - no longer suggest a removal or a recovery for a member that
        still has its data, if the inventory has changed its name, address and directory.
        Two hosts with the same member name no longer share their findings.
      - status, check - the first finding has a step that can be taken now. Before,
        all findings could wait for each other, for example when a voting member that
        never started had cost the quorum.
      - status, check - the step for a stopped member of another tool restarts no
        other member, and a printed ``systemctl start`` does not wait for a quorum
        that is missing.
      - test bed - the Molecule driver reports an unusable Docker engine or an invalid
        option once, in ``create``. ``destroy`` fails only for a scenario that has
        hosts.
      minor_changes:
      - Molecule scenarios - ``molecule test`` works in a fresh clone without ``make``,
        in an environment that has only ansible-core, Molecule, its Docker driver,
        ``etcd3`` and testinfra. A scenario names and fetches the packages, the image
        and the etcd versions that it lacks, and installs nothing into that environment.
      - backup, deploy, restore - if age is too old for a post-quantum key, the refusal
        names the machine and the version that it needs.
      - backup, etcd_backup - the recipients may be the content of age's recipients
        file, with its comments.
      - check - fail with ``offsite_unencrypted`` while a timer of an encrypting cluster
        copies plaintext off-site.
      - client_files - return ``can_wait``.
      - cluster_findings, status_table - include that warning.
      - etcd_certificate_plan - return ``ca_causes``.
      - etcd_cluster role - ``status`` and ``check`` warn about etcd's security advisories
        on every affected version, not only on 3.7.0. One ``version_bug`` finding
        lists those that can apply and the critical bugs, and names the version to
        upgrade to.
      - etcd_cluster role - a play that cannot work is refused with the code ``play_unsupported``
        and a next step. The role's README lists the ways to apply it to some hosts
        of a larger play.
      - etcd_cluster_info - add ``receiving_snapshot`` to each member, and the findings
        ``receiving_snapshot``, ``vote_lost`` and ``links_unverified``.
      - etcd_host_info - return ``backups.settings`` and ``service.hardening``.
      - etcd_host_info - return ``history.lost_votes``.
      - etcd_host_info - return ``unreadable`` for a timer whose status file cannot
        be read.
      - etcd_member - ``state=present`` returns the ``environment`` of an unstarted
        voting member that costs the quorum, as after ``etcdctl member add`` on a
        single member. For other tasks, the next step of ``no_quorum`` names that
        member.
      - etcd_member - a removal warns about the alarms that stay active, and names
        the task that disarms them.
      - etcd_member - in check mode, ``state=promoted`` predicts the promotion of
        a member that earlier tasks would register or start, so that a join can be
        previewed.
      - etcd_member - refuse without waiting if a later check would refuse after the
        wait.
      - etcd_member - the wait for another member's join ends after 15 seconds without
        progress if that learner has stopped, or if the task removes a voting member
        that is down.
      - member_discovery_info - return the ``cluster_name`` of each instance that
        the role manages.
      - restore playbook - a backup is verified, searched and replayed on the machine
        that has it, and the result of a replay is no longer uploaded to the host
        that made it. Check mode also replays on static pods.
      - restore playbook - add ``etcd_cluster_restore_keys``, which copies selected
        keys from a backup into the running cluster, without an outage and without
        losing later writes.
      - restore playbook - check mode groups and ranks the deletions since the backup,
        and prints the command that undoes each group. A deleted Kubernetes namespace
        is one group.
      - restore, etcd_backup - an identity file may have a BOM, indentation or UTF-16,
        and any mix of classic, post-quantum and SSH keys.
      release_summary: '``restore`` can copy deleted keys from a backup into the running
        cluster, without an outage. Backups stay encrypted until you turn encryption
        off, and an interrupted point-in-time restore can be finished from any host''s
        backup. ``etcd_member`` can preview a join in check mode, and waits for slow
        snapshot transfers. ``status`` and ``check`` list repairs in the order in
        which they work, and warn about etcd''s security advisories. ``molecule test``
        works in a fresh clone. The role checks how your own play applies it. Before
        you upgrade, read ``docs/reference/upgrade-notes.md`` and, if you encrypt
        backups, the security fixes.'
      security_fixes:
      - etcd_cluster role - refuse with ``recipients_missing`` to store a backup or
        write the backup timer of an encrypting cluster if ``etcd_cluster_backup_recipients``
        is blank or missing. Only a literal ``[]`` turns encryption off. In 0.4.0,
        such a run stored and uploaded plaintext, and ``deploy`` made the timers do
        the same. To find these copies, search the controller's backup directory and
        the off-site storage for ``*.db``, for example with ``find etcd-backups -name
        '*.db'``. Encrypted files are named ``*.db.age`` and begin with ``age-encryption.org/v1``.
        Delete the plain ones, and rotate the secrets stored in etcd if others could
        read them.
    release_date: '2027-01-01'
  0.6.0:
    changes:
      breaking_changes:
      - '**Copies of the earlier join and removal plays can succeed without their
        result.** On a re-imaged host, ``join.yml`` started etcd and succeeded while
        the member was down. Add the checks of the current plays.'
      - '**Kubernetes could delete restored keys again after a successful run.** If
        you have restored objects whose owners were deleted too, verify that they
        exist. Such a restore now needs a restart of kube-controller-manager, refuses
        a namespace that is still being deleted, and fails if an object is gone after
        20 seconds.'
      - A Molecule scenario in the checkout now runs its ``prepare.yml``, ``side_effect.yml``
        and ``cleanup.yml``. With the driver ``molecule-etcd``, add these steps to
        your ``test_sequence``.
      - A host that Ansible has dropped from the play and that is still unreachable
        causes ``host_unreachable``, not ``needs_all_hosts``. A clock that is past
        the expiry of a valid certificate causes ``certificate_unusable``.
      - A run that discards data is refused with ``misspelled_variable`` if an unknown
        variable resembles one that would limit it.
      - An accepted code no longer overrides another refusal. ``another_learner``
        also overrode ``member_unstarted``, and ``learner_not_ready`` also overrode
        ``learner_not_live``. Accept both codes if you mean both.
      - 'In a scenario that lets the test bed create its hosts, ``driver.name: docker``
        causes a warning. Use ``default``, and rename ``driver.options`` to ``driver.testbed``.'
      - Many tasks of the role have new names, which state when they act. Update ``--start-at-task``,
        and callbacks that match task names.
      - The hosts of ``default``, ``dead_member``, ``remove_follower`` and ``remove_leader``
        have new names, such as ``default-etcd1``.
      - The playbooks neither start nor adopt another tool's unit that sets both a
        flag and its variable, with which etcd exits. Remove one of them.
      - The transfer of a large file can log in to a host a second time. If each login
        needs a confirmation, set ``ssh_args`` to keep one connection.
      - With ``data_lost`` accepted, an upgrade or downgrade skipped the comparison
        of hosts and members. It is now refused with ``member_not_found`` if a host
        has lost its data; run ``deploy`` first.
      - With ``etcd_cluster_upgrade_take_snapshots``, an upgrade could pass although
        a member's files were unreadable. It is now refused with ``raft_files_unread``.
      - '``examples/remove.yml`` fails if its name matches no member while another
        is unhealthy. Use ``-e member_id=ID``.'
      - '``vote_lost`` no longer names a healthy member after another one has caught
        up from a snapshot. A member whose files contradict the others'' votes is
        now reported as ``votes_differ``.'
      bugfixes:
      - Molecule scenarios - ``molecule test`` runs ``prepare.yml``, ``side_effect.yml``
        and ``cleanup.yml``. It used to skip them, and pass.
      - The plays in the README, the guides, ``examples/`` and the examples of ``etcd_member``
        end by verifying their goal. ``join.yml`` started etcd on a re-imaged host
        and succeeded while the member was down, and ``remove.yml`` succeeded for
        a member that has never started.
      - deploy, replace - no longer warn of the fault tolerance after a removal that
        further membership changes follow.
      - deploy, rotate_certificates - no longer warn of an expiring CA that the run
        replaces.
      - etcd_alarm, etcd_defrag, maintain - no longer fail with a ``TypeError`` on
        hosts with Python 3.8.
      - etcd_cluster role - ``deploy`` refuses with ``binary_unavailable`` if the
        packages are installed but their etcd does not run.
      - etcd_cluster role - a key restore no longer succeeds while Kubernetes deletes
        the objects again. The new refusals are ``would_be_garbage_collected`` and
        ``deletion_in_progress``.
      - etcd_cluster role - a lost host that Ansible has dropped from the play, for
        example while it gathered facts, is refused with ``host_unreachable`` and
        the steps that ``deploy`` prints. The former advice left its member in the
        cluster. ``recover`` continues without such a host.
      - etcd_cluster role - a refusal names ``--limit`` or ``serial`` only if the
        run uses it.
      - etcd_cluster role - a removed member of etcd 3.4 that is started again is
        diagnosed as ``member_removed``.
      - etcd_cluster role - accepting ``data_lost`` no longer skips the comparison
        of hosts and members before an upgrade or a downgrade.
      - etcd_cluster role - do not report ``vote_lost`` for a healthy member after
        another voter has missed its promotion and returned by snapshot. On etcd 3.5
        and 3.6, ``status`` and ``check`` failed and advised rebuilding that member.
        A database now counts only if the member's Raft snapshot and WAL agree with
        it.
      - etcd_cluster role - everything else that a run or a timer reports as done
        now survives a power loss too, including imported and rotated CAs, new directories,
        owners and modes, deleted data and keys, and the links of enabled units.
      - etcd_cluster role - if only some members treat a voting member as a learner,
        report them as ``votes_differ``, and advise their rebuild only if a majority
        contradicts them.
      - etcd_cluster role - read another tool's settings as etcd does if ``--config-file``
        is empty, ``--feature-gates`` is repeated, an obsolete flag such as ``-force``
        has no value, or the name of a variable has lower-case letters.
      - etcd_cluster role - refuse to start or adopt another tool's member whose unit
        sets both a flag and its variable. etcd exits at such a start.
      - etcd_cluster role - the etcd binaries no longer have 0 bytes after a power
        loss that follows their installation.
      - etcd_cluster role - the largest key prefixes of a full database include the
        keys from before a restore.
      - etcd_cluster role - the list of deletions has one group for each command,
        including a deleted CustomResourceDefinition, and counts the groups that it
        hides. With a selection, it has exactly the groups with selected keys.
      - etcd_cluster role - the snapshots that an upgrade takes for one member no
        longer hide ``raft_files_unread`` for another.
      - etcd_cluster role - the summary says whether a timer was installed, updated,
        restarted or corrected, and on which hosts. ``maintain`` reports freed space
        and disarmed alarms separately.
      - etcd_cluster role - waits for the first start of a member that was added as
        a voting member. ``deploy`` could fail with ``verification_failed`` while
        that member was starting.
      - etcd_cluster role, etcd_backup, etcd_snapshot - compare the history of a restored
        cluster with a backup even if all of its keys have been rewritten. Retention
        kept too many backups, and a replay omitted this comparison.
      - etcd_cluster role, etcd_cluster_plan - if only one database marks current
        members as removed, ``member_marked_removed`` advises replacing the member
        with that database, and not the marked ones.
      - etcd_cluster role, etcd_host_info, etcd_restart - find the directories of
        a running etcd by etcd's own rules. A flag or variable that a configuration
        file or a start script overrides was taken for the data directory, so ``adopt``
        could refuse with ``data_dir_changed``. The default ``NAME.etcd`` was not
        recognized.
      - etcd_cluster_info, status, check - if a slow disk prevents the comparison
        of revisions, the next step is that of the disk. The advice to reduce the
        load could precede it.
      - etcd_cluster_info, status, check - no longer report a member as unhealthy
        because an election ended during the query.
      - etcd_data_dir_snapshot, etcd_snapshot_restore - flush the name of the snapshot,
        and the owner of the restored data.
      - etcd_member - accepting ``another_learner`` no longer overrides ``member_unstarted``,
        and accepting ``learner_not_ready`` no longer promotes a learner that receives
        no entries.
      - etcd_member - waits for the election after a new voting member's first start
        has restored the quorum. It could refuse with ``no_quorum`` at that moment.
      - modules - a server certificate that is not valid yet points to the clocks
        instead of ``ca_cert``.
      - remove, maintain, uninstall, downgrade - no longer warn of findings that the
        run resolves, such as a dead member that is being removed. ``maintain`` ends
        with the findings that remain.
      - restore_keys - warns that ``etcd_cluster_forget`` has no effect.
      - status, check - if only a wrong clock makes a certificate invalid, the next
        step is to correct the clock, and no longer to renew it or to replace the
        CAs. A clock that is ahead gives ``certificate_unusable`` instead of ``certificate_expired``.
      - test bed - ``molecule login`` opens a shell. The step ``create`` warns about
        platform settings that are not applied, and about playbooks that the test
        sequence omits.
      major_changes:
      - etcd_cluster role - with ``etcd_cluster_backup_wal_interval``, each host saves
        and uploads its newly committed writes at that interval. ``restore`` and ``restore_keys``
        replay these increments, also on new hosts.
      minor_changes:
      - Many functions in the private files of ``plugins/`` have new names. Options,
        return values and codes are unchanged.
      - Molecule scenarios - the playbooks of Molecule's Docker driver create the
        hosts of ``default``, ``dead_member``, ``remove_follower`` and ``remove_leader``,
        and ``prepare.yml`` starts their cluster. Platform settings apply, and platforms
        can have any name. ``molecule/README.md`` lists all scenarios.
      - Support ansible-core 2.14 and newer, with Python 3.9 or newer on the controller.
        The packages of Debian 12, RHEL 9 and Ubuntu 24.04, and Automation Platform
        2.5, are enough.
      - etcd_cluster role - ``etcd_cluster_restore_until`` accepts a time if the backup
        has increments, and the list of deletions then has times.
      - etcd_cluster role - ``status`` and ``check`` report a binary that cannot be
        executed as ``binary_unusable``, with the repair for its cause. Before, it
        was ``invalid_settings``, ``wrong_ownership`` or ``cause_unknown``.
      - etcd_cluster role - ``status`` shows the end of the WAL archive. ``check``,
        the host metrics and the alert ``EtcdArchiveIncomplete`` report one that is
        behind or has a gap.
      - etcd_cluster role - a key restore reads the keys again after some seconds,
        and names those that are gone.
      - etcd_cluster role - a replay computes the checksums of WAL entries faster.
      - etcd_cluster role - a restore computes three fewer checksums of the snapshot
        for each host.
      - etcd_cluster role - a run that discards data is refused with ``misspelled_variable``
        if an unknown variable resembles one that would limit it.
      - etcd_cluster role - add the playbook and entry point ``restore_keys``, which
        cannot replace a cluster. Without a selection, it lists the deletions since
        a backup.
      - etcd_cluster role - refuse an older ansible-core with ``ansible_unsupported``,
        and a host's Python older than 3.8 with ``python_unsupported``, instead of
        failing with a Python error.
      - etcd_cluster role - the name of a task that may have nothing to do says so,
        such as ``Open the firewall ports, if requested``.
      - etcd_cluster role, etcd_backup - large release archives, and large snapshots
        on a fast link, are transferred over a second SSH connection without compression.
        That takes one more login. If you set ``ssh_args`` or a ``ControlPath`` in
        Ansible, only your connection is used, as before.
      - etcd_gate - for a member that is down, the next step says to remove it first
        if its host has lost its data.
      - etcd_host_lease - add the option ``flush``.
      - etcd_member - if ``state=absent`` matches no member, warn about each member
        that is down.
      - etcd_member - the next step of a refusal names ``serial``, ``peer_urls``,
        ``accept`` or a condition for check mode where the task lacks them, and etcd's
        source address check where TLS peer connections fail.
      - internal modules - their documentation no longer has examples or sample values.
      - status, check - ``clock_skew`` also reports a controller whose clock differs
        from all hosts by over ten minutes.
      - test bed - add the image kind ``plain``, whose Python is not patched, and
        ``etcd-testbed releases --which``.
      release_summary: A WAL archive saves the writes between backups, so that a restore
        can reach a given time, also on new hosts. The new playbook ``restore_keys``
        undoes a deletion, and verifies that Kubernetes keeps the restored objects.
        The collection supports ansible-core 2.14 and newer, and what a run reports
        as done survives a power loss. The published plays of ``etcd_member`` verify
        their goal, and the main Molecule scenarios use the playbooks of the Docker
        driver. Before you upgrade, read ``docs/reference/upgrade-notes.md``.
    release_date: '2027-01-03'
  0.7.0:
    changes:
      breaking_changes:
      - '**A point-in-time restore could lose acknowledged writes without a warning**,
        if its replay applied a request that the cluster had rejected, or the reverse.
        Check the data of such restores. ``restore`` and ``restore_keys`` now verify
        each replay, and refuse a difference with ``replay_differs``. Increments from
        0.6.0 still restore, as unverified.'
      - '**A restore of one backup to its end ignored other hosts'' later increments**
        in neighboring directories. That is now refused with ``later_writes_exist``.
        Set ``etcd_cluster_restore_from`` to the whole download.'
      - '**After a return to a VM snapshot, a restore from the WAL archive could take
        the abandoned history.** It now takes the continued one, or is refused with
        ``wal_incomplete``.'
      - '**After an ext4 error, a health check could pass, and a restart could stop
        the member for good.** Disks are now tested with a write. A run that would
        stop such a member, or leave the quorum to it, is refused with ``disk_read_only``
        or ``disk_error``. So is ``etcd_restart`` of that member.'
      - '**On etcd 3.4, the WAL archive of 0.6.0 uploaded new passwords in clear text**
        unless it had recipients. Change those passwords, after ``deploy`` has updated
        the timers. On another tool''s cluster, ``backup`` updates them.'
      - '**Restored Kubernetes objects could share a cluster IP, a node port or a
        volume with newer ones.** Check the Services and claims of earlier key restores.
        That is now refused with ``allocation_conflict``.'
      - A run that installs the backup timer is refused with ``offsite_unusable``
        if a host lacks the off-site command's program or configuration. It used to
        fail with ``job_failed`` after its changes.
      - With a WAL archive, each host takes a new backup once after its timers are
        updated, and whenever etcd's version changes. On etcd 3.4 with unencrypted
        uploads, it also does so when a password is set. These backups count toward
        ``etcd_cluster_backup_keep``.
      - '``restore_keys`` without any variable saves a snapshot on the controller
        and succeeds. It used to list the backups and fail. With a backup whose history
        has deletions, an unusable WAL is a warning.'
      bugfixes:
      - etcd_alarm, etcd_cluster role - a compaction by the module, by ``maintain``
        or by its timer lost the keys that the last transaction had deleted and put
        again, on etcd 3.4.34, 3.5.16 and later (https://github.com/etcd-io/etcd/issues/22376).
        They now compact at an earlier revision or not at all. The compaction that
        a refused key restore suggests is also at a safe revision.
      - etcd_cluster role - ``monitor`` failed with a Python error for a member without
        a TCP URL.
      - etcd_cluster role - ``status`` and ``check`` no longer call a WAL archive
        restorable if ``restore`` would refuse it with the same inventory, as after
        a downgrade or on k3s. They name an archive that is restorable, or else the
        refusal and its next step. The advice after an outage omits such a restore
        too.
      - etcd_cluster role - a replay could apply a request that the cluster had rejected,
        or the reverse, and then lose later writes without a warning. ``restore``
        and ``restore_keys`` now compare it with the original cluster, and refuse
        a difference with the new code ``replay_differs``, which ``etcd_cluster_accept``
        can override.
      - etcd_cluster role - a restore of one backup to ``end`` lost the writes that
        only a neighboring directory had. It is now refused with the new code ``later_writes_exist``,
        which ``etcd_cluster_accept`` can override.
      - etcd_cluster role - a restored Kubernetes object could take the cluster IP,
        node port, volume, Pod CIDR, device or resource name of a newer one. That
        is now refused with the new code ``allocation_conflict``, which ``etcd_cluster_accept``
        can override.
      - etcd_cluster role - before ansible-core 2.17, the role failed on all hosts
        if it ran in the ``always`` section of a block that had failed on one host.
      - etcd_cluster role - if the WAL archive had two histories, as after a return
        to a VM snapshot, a restore could take the abandoned one. It now takes the
        one that the cluster has continued and names the other, or is refused with
        ``wal_incomplete``.
      - etcd_cluster role - on new hosts, ``end`` was refused for a backup that no
        increment had followed.
      - etcd_cluster role - on new hosts, check mode compared the root password with
        that of the backup, even if the increments had changed it.
      - etcd_cluster role - the WAL archive's job now runs while a restarted member
        waits for quorum. It stayed queued, so the last committed writes were not
        uploaded. ``deploy``, or ``backup`` on another tool's cluster, updates its
        unit without a restart of etcd.
      - etcd_cluster role - the command for a deleted namespace omitted its objects
        below another key prefix, such as OpenShift's ``/openshift.io/``.
      - etcd_cluster role - the deletion of a top-level prefix was grouped with an
        earlier series of deletions within it.
      - etcd_cluster role - the next step of a refused plan could be the command that
        was refused.
      - etcd_cluster role - the summary of ``maintain`` said that no member was changed
        after it had freed space or disarmed an alarm. It now lists the compacted
        revision, the space freed on each member and the disarmed alarms. In check
        mode, it lists the planned work.
      - etcd_cluster role, etcd_host_info - a unit in a restart loop counted as running
        whenever it had a main process.
      - etcd_cluster role, etcd_restart - a disk that rejects writes although it is
        mounted read-write went unnoticed, so a restart could stop its member for
        good. Disks are now tested with a write. The new code ``disk_error`` covers
        failures other than a read-only file system.
      - packaging - the README of the installed collection linked to paths that only
        a checkout has.
      - test bed - ``molecule destroy`` left the hosts if the driver's options had
        become invalid, and ``--workers`` ended with an undefined variable.
      minor_changes:
      - etcd_alarm - return ``compacted_revision``.
      - etcd_backup - add the options ``replay_with``, ``until``, ``max_age``, ``output``
        and ``accept`` for a drill, which restores a downloaded directory on the controller
        and can save the result as an ordinary snapshot.
      - etcd_backup - the controller verifies a fetched snapshot by the SHA-256 with
        which its host has verified it.
      - etcd_cluster role - ``etcd_cluster_restore_from`` accepts a directory with
        the backups and increments of all hosts. ``restore`` and ``restore_keys``
        list its restorable periods, and select the files for ``end``, a time or an
        entry.
      - etcd_cluster role - ``etcd_cluster_restore_until`` accepts a time as it is
        written in the name of a backup.
      - etcd_cluster role - ``restore_keys`` without variables saves a snapshot, and
        lists the deletions in its history. They can be undone without a backup, a
        WAL or an etcd binary.
      - etcd_cluster role - a host that lacks the program or the configuration of
        its off-site command is refused with the new code ``offsite_unusable``, before
        the cluster changes.
      - 'etcd_cluster role - a list in ``etcd_cluster_restore_keys`` may have exceptions,
        as ``{"except": PATTERN}``.'
      - etcd_cluster role - a whole restore verifies the pages of each distinct snapshot
        once and its copies by their SHA-256, copies the snapshot to the hosts during
        the backup, and defragments a replay only if that frees space or the quota
        is near.
      - etcd_cluster role - add ``etcd_cluster_restore_revision``, which restores
        keys from a revision in a snapshot's own history.
      - etcd_cluster role - each increment of the WAL archive records a checkpoint
        of the member's database. The plan and the summary of ``restore`` and ``restore_keys``
        say up to which entry a replay is verified.
      - etcd_cluster role - report a member that serves clients only on a Unix socket
        as ``unix_socket_only``, with the listener to add.
      - etcd_cluster role - the WAL archive takes a new backup when etcd's version
        changes, because another version may accept or reject other requests.
      - etcd_cluster role - warn once on an ansible-core that is newer than the tested
        versions.
      - etcd_host_info - add ``disks[].write_error``, the result of a test write.
      - etcd_snapshot_restore - add the option ``verified_sha256``, which refuses
        any other snapshot and skips the verification of its pages.
      - test bed - the platforms of the Molecule driver and the hosts of a ``Cluster``
        (``names``) can have any name, and pre-releases of etcd can be fetched and
        selected. The scenarios ``default`` and ``dead_member`` run on Podman.
      release_summary: A point-in-time restore compares its result with the original
        cluster, and never resolves a forked archive by chance. After a total loss,
        one command restores a downloaded bucket. ``restore_keys`` undoes a deletion
        without a backup, and refuses conflicts. No compaction that the collection
        requests loses a key, and disks are tested with a write. Before you upgrade,
        read ``docs/reference/upgrade-notes.md``.
      security_fixes:
      - etcd_cluster role - on etcd 3.4, the WAL archive uploaded new passwords in
        clear text unless ``etcd_cluster_backup_recipients`` was set. It now takes
        a new backup instead of archiving such a request. Update the timers, change
        the passwords that were set since the archive's first backup, and delete the
        unencrypted increments off-site and on the hosts. See ``SECURITY.md``.
    release_date: '2027-01-04'
  1.0.0:
    changes:
      breaking_changes:
      - '**A backup could have a value that had changed on one member''s disk.** Run
        ``check``, which now compares the data at any size. A backup reads two members,
        so it takes longer, and ``snapshot.hash`` is ``null``.'
      - '**A key restore could write outdated values.** Without a target, ``restore_keys``
        is now refused with ``later_writes_exist``, also in check mode, if selected
        keys were put after the backup and then deleted. Run the printed command,
        or accept the code.'
      - '**A removal that matched no member succeeded.** It is now refused if a member
        is down or resembles the request. To repeat a removal in that state, accept
        ``member_may_remain``. That code, or ``member_not_found``, also replaces ``ambiguous_identity``
        for peer URLs that match in part. For a name that is also another member''s
        host, use the ID or accept ``ambiguous_name``. ``state: promoted`` fails for
        an unhealthy voting member.'
      - '**A restore gave expired locks and leader keys back to their former holders**,
        so that Patroni could promote a lagging server. ``restore``, ``recover`` and
        ``etcd_snapshot_restore`` now revoke such leases, which deletes their keys.
        A snapshot of unknown age loses all leases, so keep its record or its name.
        With the module, add the snapshot''s age to ``min_lease_ttl``.'
      - '**A restore of data from before authentication needed no login.** With a
        root password, ``restore``, ``recover`` and ``etcd_snapshot_restore`` now
        enable it, which needs bcrypt on the hosts. Create users for clients that
        have no ``prefixes``, or unset the password.'
      - '**A restore, a recovery or a drill could succeed without writes that another
        reachable file had.** Check the data of earlier runs. Such a run is now refused
        with ``later_writes_exist``, and prints the command for the latest state.
        Where you mean to restore an older backup, as for a copy, accept that code.
        The modules ``etcd_snapshot_restore`` and ``etcd_data_dir_snapshot`` take
        it in their new option ``accept``.'
      - '**An off-site command could upload plaintext, or delete the off-site backups.**
        Replace ``{directory}`` with ``{path}``, set ``etcd_cluster_backup_recipients``
        or a literal ``]``, and run ``deploy``: until then, the timers keep their
        command. Then delete ``encrypted/`` in each host''s backup directory, and
        [look for plain copies.'
      - '**Backups and keys in a git checkout could be committed.** Their directories
        now get a ``.gitignore``. Run ``git rm --cached`` on files that git already
        tracks, and change the secrets in any that you have pushed. To keep encrypted
        CAs in git, use ``git add --force``.'
      - '**Client prefixes were not enforced without a root password.** Set ``etcd_cluster_root_password``,
        or accept ``prefixes_not_enforced``.'
      - A backup without quorum fails, although it is saved. So does ``backup`` if
        the cluster has v2 keys; accept ``v2_keys``.
      - A directory with files from before and after a restore by an earlier version
        counts as two clusters. Until the older files have expired, name the cluster
        as ``DIRECTORY@CLUSTER``, also in a drill.
      - A drill fails with ``data_too_old`` if the WAL archive has stopped. Run ``deploy``,
        so that the timers record that.
      - A finished ``restore`` that is repeated after the cluster's keys have changed
        is refused with ``already_restored``. Remove it from plays that run regularly,
        or set a new ``etcd_cluster_restore_again`` to restore again.
      - A restore is refused with ``later_writes_exist`` if it cannot list a backup
        directory. Make that directory readable.
      - Backups and increments have longer names. Update scripts that expect ``TIME.db``;
        the patterns ``*.db`` and ``*.db.age`` still match, and still sort by time.
      - Modules refuse a number as an etcd key or a password, so quote such values.
        They also refuse an invalid ``ETCDCTL_INSECURE_*`` value, and ``ETCDCTL_DISCOVERY_SRV``
        without ``endpoints``.
      - 'The controller deletes no backups by default. For the former retention, set
        ``etcd_cluster_backup_keep: 7``. With a frequent schedule, a host needs space
        for up to 7 more, and by default for those of an hour.'
      - The role refuses text without ``=`` in ``-e``, and an unknown variable that
        resembles an unset protection. Quote the value, or correct or rename the variable.
      - '``etcd_cluster_restore_until=end`` also applies the last entries that no
        member has recorded as committed. To leave them out, give a Raft index.'
      - '``restore_keys`` fails if no selected key has the source''s value at its
        end. If a play expects that, handle ``keys_differ`` and ``no_keys_selected``.'
      bugfixes:
      - etcd_backup - a drill passed although the WAL archive had stopped, if a later
        backup had been uploaded.
      - etcd_cluster role - ``backup`` fails with ``v2_keys`` if the saved backup
        lacks v2 keys, unless that code is accepted.
      - etcd_cluster role - ``check`` compares the members' keys and values at any
        size, without pausing writes.
      - etcd_cluster role - ``etcd_cluster_restore_until=end`` left out the last acknowledged
        writes unless the WALs of a majority had survived.
      - etcd_cluster role - ``restore_keys`` ended while Kubernetes could still give
        a restored node port or cluster IP to another Service. It now waits until
        the API server has reserved them, which can take three minutes.
      - etcd_cluster role - ``restore_keys`` succeeded although no selected key had
        the source's value at its end. It is now refused with ``keys_differ`` or ``no_keys_selected``
        if the plan shows that, and otherwise fails with ``verification_failed``.
      - etcd_cluster role - ``restore_keys`` with ``keys_differ`` gave a lock or leader
        key back to its former holder. It now keeps a key that a client holds with
        another lease.
      - etcd_cluster role - ``restore_keys`` without a target restored old values
        of keys that were put after the backup and then deleted, and left out those
        that were created since. It is now refused with ``later_writes_exist``, and
        prints the command that restores the later values. If no WAL reaches back
        to the backup, it searches the later backups, their increments and the cluster's
        history, and is also refused if a later file cannot be read.
      - etcd_cluster role - ``restore`` and ``recover`` fail if a managed client without
        ``prefixes`` has no etcd user.
      - etcd_cluster role - ``restore`` and ``recover`` gave expired leases their
        full TTL again, so a restored leader key could make Patroni promote a former
        primary and lose committed rows. They now revoke the leases whose TTL may
        have passed, before a client can connect, and the plan counts the keys that
        this deletes.
      - etcd_cluster role - a finished restore that was repeated after the cluster
        had changed succeeded without restoring anything. It is now refused with ``already_restored``.
      - etcd_cluster role - a misspelled variable for encryption, scheduled or off-site
        backups, or authentication is refused with ``misspelled_variable``, and so
        is a value in ``--extra-vars`` that ends at an unquoted space.
      - etcd_cluster role - after ``allocation_conflict``, the command that ``restore_keys``
        prints for the other keys restored StatefulSets and Pods that created an omitted
        PersistentVolumeClaim anew, and empty. It now leaves out such objects, with
        their owners and dependents.
      - etcd_cluster role - backups that two hosts or clusters uploaded to one directory
        in the same second overwrote each other, and a restore could then return the
        data of the other cluster.
      - etcd_cluster role - clusters that share a backup directory no longer hide
        each other's failures and newest backup.
      - etcd_cluster role - creating the CAs no longer replaces an existing ``.gitignore``,
        or hides other files in their directory from git.
      - etcd_cluster role - in a downloaded directory, the backup of a member without
        quorum could count as a newer cluster. Clusters are now ordered by a record
        that each restore writes, and no longer by clocks and sampled writes.
      - etcd_cluster role - refuse a client's ``prefixes`` without a root password
        with ``prefixes_not_enforced``.
      - etcd_cluster role, etcd_backup, etcd_snapshot_restore, etcd_data_dir_snapshot
        - a restore, a recovery or a drill could succeed without writes that another
        backup, increment, database or WAL had. It is now refused with ``later_writes_exist``,
        with the command for the latest state. ``status`` gives the same advice.
      - etcd_cluster role, etcd_snapshot_restore - a backup directory that cannot
        be listed causes ``later_writes_exist``. It was treated as empty.
      - etcd_data_dir_snapshot - the snapshot had a higher Raft index than the member's
        last entry, so that a replay on top of it skipped entries.
      - etcd_member - ``promoted`` succeeds only for a healthy voting member.
      - etcd_member, etcd_cluster role - refuse a removal or replacement that matches
        no member with ``member_may_remain`` if a member is down or has a similar
        name, host, URL or ID.
      - etcd_member, etcd_leader, etcd_gate, etcd_restart, etcd_defrag, etcd_cluster
        role - refuse a name that can mean two members, with ``ambiguous_name`` or
        ``ambiguous_identity``.
      - etcd_snapshot, etcd_backup and the etcd_cluster role - a backup is compared
        with another member's data, and is taken from the majority if they differ.
      - modules - fail instead of warning for ``ETCDCTL_DISCOVERY_SRV`` without ``endpoints``,
        and for an invalid boolean in an ``ETCDCTL_*`` variable.
      - modules - refuse a key or password that YAML has read as a number, because
        ``0123`` would become ``83``.
      minor_changes:
      - etcd_backup, etcd_cluster role - the name of a new backup also has its cluster,
        member and log position, and that of an increment its cluster and a digest.
        Files with the earlier names still restore.
      - etcd_cluster role - a host also keeps one backup for each of the last days,
        and by default all of the last hour.
      - etcd_cluster role - the controller deletes backups only if ``etcd_cluster_backup_keep``
        or ``etcd_cluster_backup_keep_days`` is set.
      - etcd_snapshot, etcd_backup - ``snapshot.hash`` is ``null`` for a new snapshot,
        because etcd's hash pauses writes.
      - etcd_snapshot, etcd_backup and the etcd_cluster role - a backup without quorum
        is saved as stale, deletes or replaces no other, and fails the task.
      - etcd_snapshot, etcd_backup, etcd_data_dir_snapshot - add the return value
        ``snapshot.is_stale``.
      - etcd_snapshot_restore - add the options ``min_lease_ttl`` and ``origin``,
        and the return value ``revoked_keys``. The restored database records from
        which cluster it was made.
      release_summary: No restore, recovery or drill leaves behind a write that a
        reachable file shows, unless you confirm the loss. Backups record their cluster
        and its origin, and a restore revokes expired leases. Before you upgrade,
        read ``docs/reference/upgrade-notes.md``.
      security_fixes:
      - etcd_backup, etcd_cluster role - an off-site command must have ``{path}``.
        ``{directory}`` is refused, because a copy of the directory could upload plain
        backups or delete the off-site ones.
      - etcd_backup, etcd_cluster role - an off-site command needs recipients, or
        a literal ``[]`` to upload plaintext.
      - etcd_backup, etcd_cluster role - git ignores the directories with backups,
        CAs and client keys, also those that already exist, and the output of a drill.
      - etcd_cluster role - the error for an invalid off-site command no longer shows
        its arguments.
      - etcd_cluster role, etcd_snapshot_restore - with a root password, data without
        authentication is restored or recovered with authentication enabled. The new
        cluster accepted clients without a login.
    fragments:
    - 1.0.0.yml
    - backup-names.yml
    - key-restore-later-puts.yml
    - key-restore-omitted-claims.yml
    - later-writes.yml
    - member-names.yml
    - restore-authentication.yml
    - restored-keys-stay.yml
    - restored-leases.yml
    - safe-backups.yml
    - secrets-by-choice.yml
    release_date: '2027-01-05'
