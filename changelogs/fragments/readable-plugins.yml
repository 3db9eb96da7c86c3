---
minor_changes:
  - Many functions in the private files of ``plugins/`` have new names. Options, return values and codes are unchanged.
  - internal modules - their documentation no longer has examples or sample values.
bugfixes:
  - etcd_alarm, etcd_defrag, maintain - no longer fail with a ``TypeError`` on hosts with Python 3.8.
  - etcd_cluster role - the largest key prefixes of a full database include the keys from before a restore.
  - etcd_cluster role, etcd_backup, etcd_snapshot - compare the history of a restored cluster with a backup even if all
    of its keys have been rewritten. Retention kept too many backups, and a replay omitted this comparison.
  - etcd_cluster_info, status, check - if a slow disk prevents the comparison of revisions, the next step is that of
    the disk. The advice to reduce the load could precede it.
  - etcd_cluster role - waits for the first start of a member that was added as a voting member. ``deploy`` could fail
    with ``verification_failed`` while that member was starting.
  - etcd_cluster_info, status, check - no longer report a member as unhealthy because an election ended during the query.
  - etcd_member - waits for the election after a new voting member's first start has restored the quorum. It could
    refuse with ``no_quorum`` at that moment.
  - restore_keys - warns that ``etcd_cluster_forget`` has no effect.
