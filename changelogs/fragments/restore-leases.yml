---
breaking_changes:
  - etcd_snapshot_restore - the refusal ``leases_may_be_expired`` no longer exists, because the module finds the snapshot's age by itself. Remove any handling of that code, and remove ``min_lease_ttl`` if you set it only to avoid the refusal. The advised value ``9000000001`` still revokes all leases.
  - restore, recover - a snapshot without a recorded time, or a stale one, no longer loses all its leases. Its age is that of the file, and at least one hour. Keep the modification time when you copy such a file, or name it after its time.
  - recover, restore to ``end`` - a member's data counts as at least one hour old, unless a live quorum or a later backup shows that it is newer. Expect clients with shorter leases to get new ones.
  - etcd_snapshot_restore - refuse with ``revision_too_large`` if the replaced database has a higher revision than the new cluster. Set the ``min_revision`` that the refusal names on all members. A restored member whose cluster has not started is restored again for a higher ``min_revision``.
bugfixes:
  - restore, recover, deploy, etcd_snapshot_restore, etcd_authentication - refuse a new root password of more than 72 bytes with ``limit_exceeded``, instead of cutting it or failing after other changes.
