---
bugfixes:
  - >-
    etcd_cluster role, etcd_backup, etcd_snapshot_restore, etcd_data_dir_snapshot - a restore, a recovery or a drill could
    succeed without writes that another backup, increment, database or WAL had. It is now refused with
    ``later_writes_exist``, with the command for the latest state. ``status`` gives the same advice.
  - >-
    etcd_cluster role - ``etcd_cluster_restore_until=end`` left out the last acknowledged writes unless the WALs of a
    majority had survived.
  - >-
    etcd_cluster role - a finished restore that was repeated after the cluster had changed succeeded without restoring
    anything. It is now refused with ``already_restored``.
  - >-
    etcd_backup - a drill passed although the WAL archive had stopped, if a later backup had been uploaded.
  - >-
    etcd_data_dir_snapshot - the snapshot had a higher Raft index than the member's last entry, so that a replay on top of
    it skipped entries.
