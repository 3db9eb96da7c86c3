---
minor_changes:
  - >-
    etcd_snapshot_restore - add the options ``min_lease_ttl`` and ``origin``, and the return value ``revoked_keys``. The
    restored database records from which cluster it was made.
bugfixes:
  - >-
    etcd_cluster role - ``restore`` and ``recover`` gave expired leases their full TTL again, so a restored leader key
    could make Patroni promote a former primary and lose committed rows. They now revoke the leases whose TTL may have
    passed, before a client can connect, and the plan counts the keys that this deletes.
  - >-
    etcd_cluster role - ``restore_keys`` with ``keys_differ`` gave a lock or leader key back to its former holder. It now
    keeps a key that a client holds with another lease.
