---
security_fixes:
  - >-
    etcd_cluster role - on etcd 3.4, the WAL archive uploaded new passwords in clear text unless
    ``etcd_cluster_backup_recipients`` was set. It now takes a new backup instead of archiving such a request. Update
    the timers, change the passwords that were set since the archive's first backup, and delete the unencrypted
    increments off-site and on the hosts. See ``SECURITY.md``.
minor_changes:
  - >-
    etcd_cluster role - each increment of the WAL archive records a checkpoint of the member's database. The plan and
    the summary of ``restore`` and ``restore_keys`` say up to which entry a replay is verified.
  - >-
    etcd_cluster role - the WAL archive takes a new backup when etcd's version changes, because another version may
    accept or reject other requests.
bugfixes:
  - >-
    etcd_cluster role - a replay could apply a request that the cluster had rejected, or the reverse, and then lose
    later writes without a warning. ``restore`` and ``restore_keys`` now compare it with the original cluster, and
    refuse a difference with the new code ``replay_differs``, which ``etcd_cluster_accept`` can override.
  - >-
    etcd_cluster role - if the WAL archive had two histories, as after a return to a VM snapshot, a restore could take
    the abandoned one. It now takes the one that the cluster has continued and names the other, or is refused with
    ``wal_incomplete``.
