---
minor_changes:
  - etcd_cluster_info - add ``receiving_snapshot`` to each member, and the findings ``receiving_snapshot``, ``vote_lost``
    and ``links_unverified``.
  - etcd_host_info - return ``history.lost_votes``.
  - etcd_member - a removal warns about the alarms that stay active, and names the task that disarms them.
bugfixes:
  - etcd_member - wait for a learner as long as it is receiving its snapshot, up to ``wait_timeout``. Before, a transfer
    below 10 MiB/s failed as if the learner were dead. Gates, ``status`` and ``replace`` also recognize the transfer.
  - etcd_member - without ``/metrics`` at the client URLs, test the learner's peer URLs before the promotion.
  - etcd_cluster_info - a member that Raft treats as a learner no longer counts as a voting member. The playbooks also
    find it in the members' databases.
  - etcd_cluster_info - ``healthy`` is false under the alarm of a removed member, or one without a member ID.
  - etcd_gate - no longer refuse to stop a member only because ``etcd_network_active_peers`` has stayed at 0 after a
    partition.
