---
bugfixes:
  - restore, recover, deploy, etcd_snapshot_restore, etcd_authentication - refuse a new root password of more than 72 bytes with ``limit_exceeded``, instead of cutting it or failing after other changes.
