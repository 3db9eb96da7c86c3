---
security_fixes:
  - >-
    etcd_cluster role, etcd_snapshot_restore - with a root password, data without authentication is restored or recovered
    with authentication enabled. The new cluster accepted clients without a login.
bugfixes:
  - >-
    etcd_cluster role - ``restore`` and ``recover`` fail if a managed client without ``prefixes`` has no etcd user.
  - >-
    etcd_cluster role, etcd_snapshot_restore - a backup directory that cannot be listed causes ``later_writes_exist``. It
    was treated as empty.
