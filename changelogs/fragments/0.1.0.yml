---
release_summary: The first release. If you used an earlier checkout, read ``docs/reference/upgrade-notes.md`` first.
major_changes:
  - Membership - add, promote, update, remove and replace members, with quorum checks, check mode and stable
    refusal codes.
  - Deployment - deploy etcd 3.4 to 3.7 under systemd, from packages, an archive or existing binaries.
  - Connections - the HTTP gateway or gRPC with only Python on the host, and the environment variables of etcdctl.
  - Configuration - test changes on all hosts, apply them one member at a time, and roll back a member that fails.
  - Upgrades - rolling restarts, upgrades and downgrades, with checks for known etcd bugs and translation of
    renamed flags.
  - Security - private CAs or your own certificates, renewal without restarts, CA rotation, migration to TLS,
    and authentication.
  - Backups - verified on-demand and scheduled backups, with retention, restore rehearsals and off-site copies.
  - Recovery - restore a snapshot, or recover from quorum loss with a surviving member's database and WAL.
  - Maintenance - compaction, defragmentation, alarm handling and leadership transfer.
  - Monitoring - status and health checks, Prometheus targets and alert rules, and a Grafana dashboard.
  - Integrations - an inventory plugin, an Event-Driven Ansible source, AWX workflows and an execution environment.
deprecated_features:
  - etcd_cluster role - ``etcd_cluster_rotate_authorities``, ``etcd_cluster_keep_old_authorities`` and the entry point
    ``preview`` will be removed in 10.0.0. Use ``etcd_cluster_rotate_ca``, ``etcd_cluster_keep_old_ca`` and ``plan``.
  - etcd_certificate_check - ``wanted`` and ``hosts`` will be removed in 10.0.0. Use ``certificates`` or
    ``etcd_certificate_plan``.
  - etcd_served_certificate - ``certificate``, ``key``, ``served_at`` and ``accepted_by`` will be removed in 10.0.0. Use
    ``certificates``.
  - etcd_host_info - ``certificates[].authority`` will be removed in 10.0.0. Use ``certificates[].ca``.
