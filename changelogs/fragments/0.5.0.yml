---
release_summary: >-
  ``restore`` can copy deleted keys from a backup into the running cluster, without an outage. Backups stay encrypted
  until you turn encryption off, and an interrupted point-in-time restore can be finished from any host's backup.
  ``etcd_member`` can preview a join in check mode, and waits for slow snapshot transfers. ``status`` and ``check`` list
  repairs in the order in which they work, and warn about etcd's security advisories. ``molecule test`` works in a fresh
  clone. The role checks how your own play applies it.
  Before you upgrade, read ``docs/reference/upgrade-notes.md`` and, if you encrypt backups, the security fixes.
