---
major_changes:
  - etcd_cluster role - with ``etcd_cluster_backup_wal_interval``, each host saves and uploads its newly committed writes
    at that interval. ``restore`` and ``restore_keys`` replay these increments, also on new hosts.
minor_changes:
  - etcd_cluster role - ``etcd_cluster_restore_until`` accepts a time if the backup has increments, and the list of
    deletions then has times.
  - etcd_cluster role - ``status`` shows the end of the WAL archive. ``check``, the host metrics and the alert
    ``EtcdArchiveIncomplete`` report one that is behind or has a gap.
  - etcd_cluster role - a replay computes the checksums of WAL entries faster.
