---
minor_changes:
  - >-
    etcd_cluster role - a whole restore verifies the pages of each distinct snapshot once and its copies by
    their SHA-256, copies the snapshot to the hosts during the backup, and defragments a replay only if that frees space
    or the quota is near.
  - >-
    etcd_snapshot_restore - add the option ``verified_sha256``, which refuses any other snapshot and skips the
    verification of its pages.
  - >-
    etcd_backup - the controller verifies a fetched snapshot by the SHA-256 with which its host has verified it.
