---
minor_changes:
  - Backup records, ``last_run.json`` and leases have a ``format_version``. A file without it has version 1. A file with
    a newer version is reported as ``format_too_new``, and is never overwritten, taken over or pruned.
  - etcd_host_lease - an unreadable lease is refused with the code ``record_unreadable``. With ``state=absent`` it
    causes a warning instead of a failure.
bugfixes:
  - An unreadable backup record or ``last_run.json`` is reported as ``record_unreadable`` instead of being ignored.
    Backups and restores continue with a warning. The ``check`` playbook fails for an unreadable ``last_run.json``.
