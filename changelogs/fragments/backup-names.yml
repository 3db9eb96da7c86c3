---
minor_changes:
  - >-
    etcd_backup, etcd_cluster role - the name of a new backup also has its cluster, member and log position, and that of
    an increment its cluster and a digest. Files with the earlier names still restore.
  - >-
    etcd_snapshot, etcd_backup, etcd_data_dir_snapshot - add the return value ``snapshot.is_stale``.
bugfixes:
  - >-
    etcd_cluster role - backups that two hosts or clusters uploaded to one directory in the same second overwrote each
    other, and a restore could then return the data of the other cluster.
  - >-
    etcd_cluster role - in a downloaded directory, the backup of a member without quorum could count as a newer cluster.
    Clusters are now ordered by a record that each restore writes, and no longer by clocks and sampled writes.
