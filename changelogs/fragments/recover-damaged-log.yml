---
minor_changes:
  - role etcd_cluster - ``recover`` rehearses a trial snapshot, installs etcd, and checks the configuration and the disk
    space before it stops any member.
  - role etcd_cluster - with ``etcd_cluster_recover_database_only``, ``recover`` uses the database of a survivor whose
    write-ahead log is damaged or missing.
  - etcd_data_dir_snapshot - add the options ``database_only`` and ``rehearse_with``.
  - etcd_recovery_plan - add the option and return value ``database_only``. A survivor with a damaged log and a readable
    database is refused with ``data_damaged`` instead of ``no_survivor``, and counts for ``survivor_behind``.
  - etcd_cluster_plan - add the option ``assume_stopped``.
  - etcd_data_dir_info - return ``database_readable``.
bugfixes:
  - etcd_data_dir_info - ``damaged`` reports zeros and flipped bits in any segment of the write-ahead log, missing
    segments, and a log that ends before the database's consistent index.
