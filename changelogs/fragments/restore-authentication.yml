---
security_fixes:
  - >-
    etcd_cluster role, etcd_snapshot_restore - with a root password, data without authentication is restored or recovered
    with authentication enabled. The new cluster accepted clients without a login.
bugfixes:
  - >-
    etcd_cluster role - ``restore`` and ``recover`` fail if a managed client without ``prefixes`` has no etcd user.
