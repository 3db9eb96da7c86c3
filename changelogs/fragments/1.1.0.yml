---
release_summary: >-
  A safe join with ``etcd_member`` is register, start and promote, and an interrupted membership play can be run again.
minor_changes:
  - etcd_member - add the options ``data_dir`` and ``wal_dir``, which refuse lost, old and foreign data at once, and return ``needs_start``.
  - etcd_member - the name selects a member that this collection has registered, even before its first start. A lease without keys records it.
  - etcd_member - a promotion confirms the connections to the learner from its heartbeats, usually in two seconds instead of five to ten.
bugfixes:
  - etcd_member, remove, replace - a repeated removal is no longer refused because another member is down, if it has an ID, or a name or peer URL of the same form as that member's.
  - etcd_member - advise a restart instead of a check of the network if etcd has working connections marked as inactive.
