---
minor_changes:
  - etcd_cluster role - the plan names the host, directory, cluster ID, revision and size of the data that a run discards.
  - etcd_data_dir_info - return ``v2_keys``.
  - etcd_snapshot_restore - add the option ``min_revision``.
security_fixes:
  - etcd_cluster role - ``remove`` and ``replace`` delete the role's private keys, timers and copies of the root password
    on the host that leaves.
bugfixes:
  - etcd_cluster role - a wipe sets aside data that may be the only copy, and a wipe after an earlier ``uninstall`` takes
    a backup.
  - etcd_cluster role - ``restore`` and ``recover`` start above the revision of the cluster that they replace.
  - etcd_cluster role - ``restore`` warns if it cannot back up a cluster without quorum, and continues if all databases
    are damaged.
  - etcd_cluster role - ``restore``, ``recover`` and ``uninstall`` lose v2 keys only if ``v2_keys`` is accepted.
  - etcd_cluster role - the host of a removed member can rejoin after a CA rotation.
  - etcd_snapshot, etcd_backup - warn that v2 keys are left out.
  - etcd_recovery_plan - do not report that no write is lost if there are v2 keys, or if the survivor is behind.
