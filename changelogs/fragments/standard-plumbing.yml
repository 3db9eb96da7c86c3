---
minor_changes:
  - etcd_cluster role - the error for a cron expression in a schedule gives an example instead of a translation.
