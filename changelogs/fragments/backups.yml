---
minor_changes:
  - Backups can be tested with a temporary etcd. Use ``etcd_cluster_backup_rehearse`` for new backups,
    ``etcd_cluster_rehearse_from`` for an existing file, or ``rehearse_with`` of ``etcd_snapshot`` and ``etcd_backup``.
    ``status`` shows when a backup last restored.
  - The command in ``etcd_cluster_backup_offsite_command`` runs after each verified backup.
  - The ``check`` playbook reports a failed rehearsal or off-site command, and a member that sent a damaged database.
  - etcd_alarm, etcd_defrag - the option ``lease`` renews the lease of a run while the module works.
    ``maintain`` uses it.
bugfixes:
  - Retention keeps all backups from before a cluster was rebuilt empty with the same ID, also if the new cluster has
    already passed the old revision.
  - A backup record that does not match its snapshot causes a warning, and retention keeps that snapshot.
  - Scheduled backups work with authentication and a server certificate that has a common name.
  - The ``deploy`` playbook enables authentication before it tests scheduled backups, reports only the hosts whose test
    failed, and tests them again in the next run.
  - Scheduled backups no longer run at idle priority, and their time limits grow with the database.
