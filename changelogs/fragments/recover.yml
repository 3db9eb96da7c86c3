---
bugfixes:
  - recover, etcd_data_dir_snapshot - use the intact data of a member that was removed from the cluster, instead of refusing it with ``data_damaged``.
