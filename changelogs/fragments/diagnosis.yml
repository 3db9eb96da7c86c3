---
minor_changes:
  - etcd_cluster role - ``status``, ``check`` and failed starts name the cause, its evidence and the repair. Plays get
    them in ``etcd_cluster_diagnosis.findings``.
  - etcd_cluster role - ``plan`` lists everything that ``deploy`` would change. ``check`` fails if a timer, authentication,
    TLS or a client's access from the inventory is missing, and warns about other differences.
  - etcd_cluster role - ``maintain`` names the largest key prefixes if live data fills the quota.
  - etcd_cluster role - an unreachable host is refused with the possible next steps (``host_unreachable``).
  - etcd_cluster_info - return ``findings``, compare the members' revisions, and report slow disks, slow peers and
    frequent leader changes.
  - etcd_alarm, etcd_defrag - add ``disks``, with which a defragmentation without room is refused.
  - etcd_host_info - return ``disks``, ``service.masked`` and, on request, ``evidence``.
bugfixes:
  - etcd_cluster role - by default, ``check`` no longer pauses writes to hash a large database.
  - etcd_cluster role - a member is not stopped if its disk is full or read-only, or its unit is masked.
  - etcd_cluster role - ``maintain`` and its timer no longer fill a disk with a failed defragmentation. Each timer
    defragments only its own member.
  - etcd_cluster role - ``deploy`` starts a stopped majority with authentication enabled, and restores edited or deleted
    files of scheduled jobs.
  - etcd_cluster role - ``recover`` does not count a member with a damaged database towards a quorum that could return.
  - etcd_served_certificate - an unreachable port is no longer reported as a rejected certificate.
  - etcd_snapshot - do not hash more than 150,000 key revisions, which paused writes.
