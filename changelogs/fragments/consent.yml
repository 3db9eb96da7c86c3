---
bugfixes:
  - etcd_member - accepting ``another_learner`` no longer overrides ``member_unstarted``, and accepting
    ``learner_not_ready`` no longer promotes a learner that receives no entries.
  - etcd_cluster role - accepting ``data_lost`` no longer skips the comparison of hosts and members before an upgrade or
    a downgrade.
  - etcd_cluster role - the snapshots that an upgrade takes for one member no longer hide ``raft_files_unread`` for
    another.
