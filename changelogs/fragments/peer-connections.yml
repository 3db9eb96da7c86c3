---
bugfixes:
  - etcd_member, etcd_cluster role - a learner to which the voting members cannot connect is no longer promoted. Two such
    members could not reach each other, so the cluster tolerated fewer failures than reported.
  - modules, etcd_cluster role - the fault tolerance, removals and restarts take into account members that cannot reach
    each other. ``etcd_cluster_info``, ``status`` and ``check`` report the finding ``peer_url_unreachable``.
  - etcd_member - the next step for a peer URL depends on what responds there, such as another cluster, a client port, or
    the same port without TLS.
  - modules - the error for a peer port in ``endpoints`` says that it is one.
