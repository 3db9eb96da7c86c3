---
release_summary: >-
  Protects a cluster with a past, names the cause of a failure, and recovers from lost CAs, passwords and disks. If you
  used an earlier version, read ``docs/reference/upgrade-notes.md`` before you install it.
major_changes:
  - Identification - no run changes another cluster than the inventory's, or undoes a newer state.
  - Diagnosis - ``status`` and ``check`` name the cause, its evidence and the repair.
  - Recovery - replace lost CAs, reset the root password, and replay the WAL after a power cut.
deprecated_features:
  - etcd_alarm - ``state=listed`` will be removed in 10.0.0. Use ``etcd_alarm_info``.
