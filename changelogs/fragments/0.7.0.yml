---
release_summary: >-
  A point-in-time restore compares its result with the original cluster, and never resolves a forked archive by chance.
  No compaction that the collection requests loses a key. Before you upgrade, read ``docs/reference/upgrade-notes.md``.
