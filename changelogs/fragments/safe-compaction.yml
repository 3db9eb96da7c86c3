---
bugfixes:
  - >-
    etcd_alarm, etcd_cluster role - a compaction by the module, by ``maintain`` or by its timer lost the keys that the
    last transaction had deleted and put again, on etcd 3.4.34, 3.5.16 and later
    (https://github.com/etcd-io/etcd/issues/22376). They now compact at an earlier revision or not at all. The
    compaction that a refused key restore suggests is also at a safe revision.
  - >-
    etcd_cluster role - the summary of ``maintain`` said that no member was changed after it had freed space or disarmed
    an alarm. It now lists the compacted revision, the space freed on each member and the disarmed alarms. In check
    mode, it lists the planned work.
minor_changes:
  - etcd_alarm - return ``compacted_revision``.
