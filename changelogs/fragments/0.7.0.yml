---
release_summary: >-
  A point-in-time restore compares its result with the original cluster, and never resolves a forked archive by chance.
  After a total loss, one command restores a downloaded bucket. ``restore_keys`` undoes a deletion without a backup, and
  refuses conflicts. No compaction that the collection requests loses a key, and disks are tested with a write.
  Before you upgrade, read ``docs/reference/upgrade-notes.md``.
