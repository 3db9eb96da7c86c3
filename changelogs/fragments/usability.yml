---
minor_changes:
  - Add a systemd timer for the controller that renews due certificates and reports failures (``examples/renewal``).
  - In a checkout, ``make test`` runs only the fast tests. ``make test PART=rest`` runs the others that CI requires.
  - etcd_cluster role - the error for a cron expression in a schedule shows the systemd calendar expression.
bugfixes:
  - etcd_cluster role - the summary of ``remove`` also names the host to take out of the group if it is unreachable, if
    the member is given by its ID, and in check mode.
  - etcd_cluster role, etcd_cluster_plan - a cluster name may have decomposed accents. Both forms confirm ``forget``,
    identify the same cluster, and find the same CA and backup directories on the controller.
