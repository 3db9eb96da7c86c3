---
minor_changes:
  - etcd_cluster role - ``upgrade`` and ``downgrade`` move a member to another ``etcd_cluster_program_dir`` with every
    installation source.
  - etcd_cluster role - plans name the other etcd instances that a run starts or stops. ``reboot`` waits for their units,
    and refuses to cost their cluster its quorum.
  - etcd_host_info - return ``enabled`` and ``starts_member`` for each timer.
bugfixes:
  - etcd_cluster role - the backup and maintenance timers no longer start a stopped etcd. Installed timers are corrected
    without a restart, also by runs that do not set their schedule.
  - etcd_cluster role - ``upgrade`` and ``downgrade`` refuse to replace a binary that another etcd on the host uses
    (``would_affect_other_etcd``), and a rollback keeps a binary that another process runs.
  - etcd_cluster role - the backup before a change is rehearsed with the member's present binary, and the backup timer
    follows a version change to another directory.
  - etcd_cluster role - installing or removing packages no longer masks, enables or stops the ``etcd.service`` of another
    cluster, and does not run needrestart.
  - etcd_cluster role - a client's ``systemctl`` reload command no longer starts a stopped etcd on its host.
