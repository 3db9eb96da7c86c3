---
minor_changes:
  - >-
    etcd_cluster role - a play that cannot work is refused with the code ``play_unsupported`` and a next step. The
    role's README lists the ways to apply it to some hosts of a larger play.
  - member_discovery_info - return the ``cluster_name`` of each instance that the role manages.
bugfixes:
  - >-
    etcd_cluster role - a condition that skips some hosts of the group no longer yields a plan for the others alone.
    ``status`` reports such hosts as not inspected instead of unreachable, and ``run_once`` no longer appears as a
    split brain.
  - >-
    etcd_cluster role - in a play with ``any_errors_fatal``, an unreachable host no longer ends ``status``, ``check``,
    ``backup``, ``maintain``, ``remove`` or ``recover`` early.
  - >-
    etcd_cluster role - ``status`` no longer calls a cluster unhealthy because the run lacks variables or has another
    cluster name, and ``backup`` finds the cluster's directory without ``etcd_cluster_name``.
  - >-
    etcd_cluster role - a run no longer prints the warnings of a change that it has only considered, or warns that
    ``etcd_cluster_backup_result`` is unknown. The summary names CA keys only if they exist, and lists earlier data once.
  - etcd_cluster_plan - the refusal of the strategy ``free`` has the code ``strategy_unsupported``.
