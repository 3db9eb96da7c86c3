---
bugfixes:
  - etcd_snapshot, etcd_backup, etcd_snapshot_restore - verify every page and record of a snapshot. A damaged database
    with a correct checksum used to pass. A backup now skips a damaged member, reports it, and uses another member.
  - etcd_snapshot - never send HashKV to a member whose snapshot is damaged, which crashed that member, and warn when
    HashKV fails.
  - etcd_snapshot, etcd_snapshot_restore - accept databases with pages larger than 128 MiB, such as one with four 34 MB
    values, and restore them without loading those values into memory.
