---
release_summary: >-
  Restores from a backup on a host or to a point in time (``etcd_cluster_restore_until``), and encrypts backups with age
  (``etcd_cluster_backup_recipients``, ``etcd_cluster_backup_identity``). Keeps secrets out of verbose output, and counts
  members that cannot reach each other. If you used an earlier version, read the security fixes and
  ``docs/reference/upgrade-notes.md`` before you install it.
