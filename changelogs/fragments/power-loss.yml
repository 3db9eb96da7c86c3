---
minor_changes:
  - etcd_cluster role - ``status`` and ``check`` report a binary that cannot be executed as ``binary_unusable``, with the
    repair for its cause. Before, it was ``invalid_settings``, ``wrong_ownership`` or ``cause_unknown``.
  - etcd_host_lease - add the option ``flush``.
bugfixes:
  - etcd_cluster role - the etcd binaries no longer have 0 bytes after a power loss that follows their installation.
  - etcd_cluster role - everything else that a run or a timer reports as done now survives a power loss too, including
    imported and rotated CAs, new directories, owners and modes, deleted data and keys, and the links of enabled units.
  - etcd_data_dir_snapshot, etcd_snapshot_restore - flush the name of the snapshot, and the owner of the restored data.
  - etcd_cluster role - ``deploy`` refuses with ``binary_unavailable`` if the packages are installed but their etcd does
    not run.
