---
minor_changes:
  - etcd_cluster role - the controller deletes backups only if ``etcd_cluster_backup_keep`` or ``etcd_cluster_backup_keep_days`` is set.
  - etcd_cluster role - a host also keeps one backup for each of the last days, and by default all of the last hour.
  - etcd_snapshot, etcd_backup and the etcd_cluster role - a backup without quorum is saved as stale, deletes or replaces no other, and fails the task.
  - etcd_snapshot, etcd_backup - ``snapshot.hash`` is ``null`` for a new snapshot, because etcd's hash pauses writes.
bugfixes:
  - etcd_snapshot, etcd_backup and the etcd_cluster role - a backup is compared with another member's data, and is taken from the majority if they differ.
  - etcd_cluster role - ``check`` compares the members' keys and values at any size, without pausing writes.
  - etcd_cluster role - clusters that share a backup directory no longer hide each other's failures and newest backup.
  - etcd_cluster role - ``backup`` fails with ``v2_keys`` if the saved backup lacks v2 keys, unless that code is accepted.
