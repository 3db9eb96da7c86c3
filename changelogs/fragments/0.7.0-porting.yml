---
# Generated from docs/reference/upgrade-notes.md by `python -m tools.docs`.
breaking_changes:
  - '**On etcd 3.4, the WAL archive of 0.6.0 uploaded new passwords in clear text** unless it had recipients.
    Change those passwords, after ``deploy`` has updated the timers. On another tool''s cluster, ``backup``
    updates them.'
  - '**A point-in-time restore could lose acknowledged writes without a warning**, if its replay applied
    a request that the cluster had rejected, or the reverse. Check the data of such restores. ``restore``
    and ``restore_keys`` now verify each replay, and refuse a difference with ``replay_differs``. Increments
    from 0.6.0 still restore, as unverified.'
  - '**After a return to a VM snapshot, a restore from the WAL archive could take the abandoned history.**
    It now takes the continued one, or is refused with ``wal_incomplete``.'
  - '**A restore of one backup to its end ignored other hosts'' later increments** in neighboring directories.
    That is now refused with ``later_writes_exist``. Set ``etcd_cluster_restore_from`` to the whole download.'
  - '**Restored Kubernetes objects could share a cluster IP, a node port or a volume with newer ones.**
    Check the Services and claims of earlier key restores. That is now refused with ``allocation_conflict``.'
  - '**After an ext4 error, a health check could pass, and a restart could stop the member for good.**
    Disks are now tested with a write. A run that would stop such a member, or leave the quorum to it,
    is refused with ``disk_read_only`` or ``disk_error``. So is ``etcd_restart`` of that member.'
  - '``restore_keys`` without any variable saves a snapshot on the controller and succeeds. It used to
    list the backups and fail. With a backup whose history has deletions, an unusable WAL is a warning.'
  - A run that installs the backup timer is refused with ``offsite_unusable`` if a host lacks the off-site
    command's program or configuration. It used to fail with ``job_failed`` after its changes.
  - With a WAL archive, each host takes a new backup once after its timers are updated, and whenever etcd's
    version changes. On etcd 3.4 with unencrypted uploads, it also does so when a password is set. These
    backups count toward ``etcd_cluster_backup_keep``.
