---
minor_changes:
  - etcd_snapshot_restore and the restore playbook - accept gzip, zip and tar archives up to ``max_size``, and a copied
    ``member/snap/db`` with ``skip_hash_check``.
  - etcd_snapshot_restore - add ``rehearse_with``. The restore playbook rehearses on every host before it stops a member.
bugfixes:
  - etcd_snapshot_restore - refuse unknown storage versions, duplicate peer addresses, an overflowing ``bump_revision``
    and directories that cannot be renamed, and keep symbolic links to other disks.
  - etcd_host_info - report the data directory of an interrupted restore as ``staged``. The deploy playbook refuses with
    ``restore_interrupted`` instead of bootstrapping an empty cluster.
