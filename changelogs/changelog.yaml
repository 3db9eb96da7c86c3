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
      - Clients - a certificate, the CA bundle and current endpoints for each client,
        with ready settings for kube-apiserver and Patroni.
      - Configuration - test changes on all hosts, apply them one member at a time,
        and roll back a member that fails.
      - Connections - the HTTP gateway or gRPC with only Python on the host, and the
        environment variables of etcdctl.
      - Deployment - deploy etcd 3.4 to 3.7 under systemd, from a verified release
        that one variable selects, packages, an archive or existing binaries.
      - Existing clusters - discover and operate the clusters of kubeadm, Kubespray,
        autobase, Pigsty, Debian and k3s, and adopt those that run under systemd.
      - Integrations - an inventory plugin, an Event-Driven Ansible source, AWX workflows
        and an execution environment.
      - Maintenance - compaction, defragmentation, alarm handling and leadership transfer.
      - Membership - add, promote, update, remove and replace members, with quorum
        checks, check mode and stable refusal codes.
      - Monitoring - status and health checks, Prometheus targets and alert rules,
        and a Grafana dashboard.
      - Output - a summary of every change, also for ``set_stats``, short refusals,
        and progress messages.
      - Recovery - restore a snapshot, or recover from quorum loss with a surviving
        member's database and WAL.
      - Security - private CAs or your own certificates, renewal without restarts,
        CA rotation, migration to TLS, authentication, users and roles.
      - Upgrades - rolling restarts, reboots, upgrades and downgrades, with checks
        for known etcd bugs and translation of renamed flags.
      release_summary: The first release. If you used an earlier checkout, read ``docs/reference/upgrade-notes.md``
        before you install it.
    fragments:
    - 0.1.0.yml
    modules:
    - description: List and safely disarm the alarms of an etcd cluster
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
    - description: Retrieve information on the CAs of an etcd cluster
      name: etcd_ca_info
      namespace: ''
    - description: Check keys and certificates before etcd uses them
      name: etcd_certificate_check
      namespace: ''
    - description: Plan a certificate renewal or CA rotation for an etcd cluster
      name: etcd_certificate_plan
      namespace: ''
    - description: Retrieve the members, health and quorum of an etcd cluster
      name: etcd_cluster_info
      namespace: ''
    - description: Plan the deployment of an etcd cluster on a group of hosts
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
    - description: Manage the directories and files of an etcd host in a single task
      name: etcd_host_files
      namespace: ''
    - description: Retrieve information on the etcd data directory, service and binary
        of a host
      name: etcd_host_info
      namespace: ''
    - description: Prevent concurrent Ansible runs from changing an etcd cluster
      name: etcd_host_lease
      namespace: ''
    - description: Transfer the leadership of an etcd cluster
      name: etcd_leader
      namespace: ''
    - description: Add, promote, update and remove members of an etcd cluster
      name: etcd_member
      namespace: ''
    - description: Plan the recovery of an etcd cluster that has lost quorum
      name: etcd_recovery_plan
      namespace: ''
    - description: Restart an etcd member without losing quorum
      name: etcd_restart
      namespace: ''
    - description: Verify that etcd members serve and accept a certificate
      name: etcd_served_certificate
      namespace: ''
    - description: Take or verify a snapshot of an etcd cluster
      name: etcd_snapshot
      namespace: ''
    - description: Restore the data directory of an etcd member from a snapshot
      name: etcd_snapshot_restore
      namespace: ''
    - description: Evaluate and validate templated variables once
      name: evaluate
      namespace: ''
    - description: Check user\-provided certificates on the controller
      name: given_certificate_check
      namespace: ''
    - description: Stage, activate and roll back the files of an etcd member
      name: member_change
      namespace: ''
    - description: Test a new etcd member configuration before activating it
      name: member_preflight
      namespace: ''
    - description: Print preformatted text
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
      - description: Extract the latest errors and warnings from an etcd log
        name: log_complaints
        namespace: null
      - description: Validate variables of the etcd\_cluster role
        name: option_problems
        namespace: null
      - description: Convert etcd members to Prometheus scrape targets
        name: prometheus_targets
        namespace: null
      - description: Convert etcd settings to environment variables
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
      - description: Build the standalone program for scheduled backups
        name: backup_program
        namespace: null
      - description: Read and normalize certificates, keys and CA bundles for etcd
        name: pem
        namespace: null
      test:
      - description: Test whether a version string matches an etcd version
        name: same_release
        namespace: null
    release_date: '2026-12-26'
