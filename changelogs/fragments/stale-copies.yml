---
bugfixes:
  - >-
    etcd_cluster role - do not report ``vote_lost`` for a healthy member after another voter has missed its promotion and
    returned by snapshot. On etcd 3.5 and 3.6, ``status`` and ``check`` failed and advised rebuilding that member. A
    database now counts only if the member's Raft snapshot and WAL agree with it.
  - >-
    etcd_cluster role - if only some members treat a voting member as a learner, report them as ``votes_differ``, and
    advise their rebuild only if a majority contradicts them.
  - >-
    etcd_cluster role, etcd_cluster_plan - if only one database marks current members as removed,
    ``member_marked_removed`` advises replacing the member with that database, and not the marked ones.
