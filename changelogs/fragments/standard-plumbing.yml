---
minor_changes:
  - etcd_cluster role - the error for a cron expression in a schedule gives an example instead of a translation.
  - A root password file, a list of checksums and the key of a private CA may be in UTF-16.
