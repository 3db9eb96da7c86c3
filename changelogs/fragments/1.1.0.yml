---
release_summary: >-
  A safe join with ``etcd_member`` is register, start and promote, and an interrupted membership play can be run again.
