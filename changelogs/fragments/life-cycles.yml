---
minor_changes:
  - member_discovery_info - add ``uninstalled_file``.
bugfixes:
  - etcd_cluster role - after ``uninstall``, the playbooks no longer take another cluster on the same hosts for the
    inventory's. ``restore`` replaced its data.
  - etcd_cluster role - ``check`` fails if a timer has an outdated root password.
  - etcd_cluster role - ``remove``, ``replace`` and ``restore`` name their required variable instead of crashing.
  - etcd_cluster role - a next step keeps the codes that the run has already accepted.
  - etcd_cluster role - a run names the unusable certificates that it replaces, and the restarts, before its plan.
  - etcd_cluster role - no next step advises wiping another cluster's member on a new host.
  - etcd_cluster role - the playbooks offer ``remove``, not ``deploy``, for a dead member outside the group.
  - etcd_cluster role - a run that changes only timers or certificates no longer says that there is nothing to do.
  - etcd_cluster role - the playbooks query the cluster from a host with valid certificates, if there is one.
  - etcd_cluster role - without a quorum, ``check`` no longer counts a dead member outside the group as available.
