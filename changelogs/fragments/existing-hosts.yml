---
minor_changes:
  - etcd_cluster role - add the value ``host`` of ``etcd_cluster_certificates``, for files that something else
    maintains on the hosts. ``adopt`` uses it if the role cannot issue certificates.
  - etcd_cluster role - add ``etcd_cluster_sandbox``, and allow ``Install``, ``EnvironmentFile`` and ``ExecStartPost``
    in ``etcd_cluster_unit_settings``.
  - etcd_cluster role - operate members that systemd starts through a script, a launcher or ``docker run``.
bugfixes:
  - etcd_cluster role - refuse with ``not_understood`` instead of replacing a unit whose settings cannot be read.
  - etcd_cluster role - ``adopt`` keeps all unit directives, environment variables, certificate lifetimes and the backup
    schedule, refuses what it would lose, and keeps a copy of the unit.
  - etcd_cluster role - start the units that depend on etcd again after it was stopped.
  - etcd_cluster role - verify that a restarted member runs with its new settings, and refuse a drop-in that overrides
    them with ``settings_overridden``.
  - etcd_cluster role - do not remove or replace another tool's ``etcd-backup.timer``.
  - etcd_cluster role - set ``ETCD_UNSUPPORTED_ARCH`` where etcd needs it.
