---
release_summary: >-
  No restore, recovery or drill leaves behind a write that a reachable file shows, unless you confirm the loss. Backups
  record their cluster and its origin, and a restore revokes expired leases.
  Before you upgrade, read ``docs/reference/upgrade-notes.md``.
