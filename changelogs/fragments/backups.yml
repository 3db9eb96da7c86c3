---
major_changes:
  - >-
    restore - ``etcd_cluster_restore_until`` replays a member's WAL on the backup, up to a Raft index or to the last
    committed write. Check mode lists the deletions since the backup, each with the value that stops before it.
  - >-
    backup - with ``etcd_cluster_backup_recipients``, every backup on the controller or off-site is encrypted with age.
    ``etcd_cluster_backup_identity`` decrypts it on the controller. The options of ``etcd_backup`` are ``recipients`` and
    ``identity``.
minor_changes:
  - >-
    restore - ``etcd_cluster_restore_from`` may be a file on a host, such as a scheduled backup. Without a usable path,
    the refusal lists the backups.
  - >-
    status - shows the path of the newest backup, including those on the controller, and whether a WAL reaches back to it.
