---
bugfixes:
  - scheduled backups - ``etcd_cluster_backup_keep_days`` without ``etcd_cluster_backup_keep`` keeps all backups of those days. The default number of 7 deleted most of them.
  - scheduled backups - the default retention no longer deletes backups that a value from an earlier run would keep, including the ``keep`` and ``keep_days`` of a module that writes to the same directory. Those values are recorded in the file ``.retention`` there.
  - scheduled backups - leave the reserve of the WAL archive free on the disk of etcd, instead of filling it. Under the default retention, they and the WAL archive delete the oldest backups to make room. Otherwise the backup fails, which ``check`` reports. Small backups are exempt.
  - etcd_snapshot, etcd_backup, backup - a snapshot that stays on the disk of a running member leaves the same reserve, and a temporary one up to 256 MiB. Otherwise the task is refused with ``too_little_room``.
