---
minor_changes:
  - etcd_member - a promotion observes the voters' connections to the learner for some seconds, also in check mode,
    because etcd's metrics show a fault up to 5 s late.
bugfixes:
  - modules, etcd_cluster role - promotions, removals, restarts and the fault tolerance take into account members that
    cannot reach each other. ``etcd_cluster_info``, ``status`` and ``check`` report them as ``peer_url_unreachable``.
  - modules - the error for a wrong peer URL or endpoint says what responds there, such as another cluster, the other
    port, or the same port without TLS.
