---
minor_changes:
  - >-
    etcd_cluster role - ``etcd_cluster_restore_from`` accepts a directory with the backups and increments of all hosts.
    ``restore`` and ``restore_keys`` list its restorable periods, and select the files for ``end``, a time or an entry.
  - >-
    etcd_cluster role - ``etcd_cluster_restore_until`` accepts a time as it is written in the name of a backup.
  - >-
    etcd_cluster role - a host that lacks the program or the configuration of its off-site command is refused with the
    new code ``offsite_unusable``, before the cluster changes.
  - >-
    etcd_backup - add the options ``replay_with``, ``until``, ``max_age``, ``output`` and ``accept`` for a drill, which
    restores a downloaded directory on the controller and can save the result as an ordinary snapshot.
bugfixes:
  - >-
    etcd_cluster role - a restore of one backup to ``end`` lost the writes that only a neighboring directory had. It is
    now refused with the new code ``later_writes_exist``, which ``etcd_cluster_accept`` can override.
  - >-
    etcd_cluster role - on new hosts, ``end`` was refused for a backup that no increment had followed.
  - >-
    etcd_cluster role - on new hosts, check mode compared the root password with that of the backup, even if the
    increments had changed it.
