---
bugfixes:
  - >-
    etcd_cluster role - ``restore_keys`` without a target restored old values of keys that were put after the backup and
    then deleted, and left out those that were created since. It is now refused with ``later_writes_exist``, and prints
    the command that restores the later values. If no WAL reaches back to the backup, it searches the later backups,
    their increments and the cluster's history, and is also refused if a later file cannot be read.
