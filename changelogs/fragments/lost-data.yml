---
minor_changes:
  - etcd_cluster role - ``replace`` rebuilds a member on its own host if another tool manages its systemd unit, and
    leaves that tool's files unchanged.
  - etcd_cluster role - ``replace`` also rebuilds other members that have lost their data, if ``data_lost`` is accepted.
  - etcd_host_info - return ``set_aside``, the directories in which restores have kept the previous data.
  - status_table filter - add the option ``findings``.
bugfixes:
  - etcd_cluster role - ``check`` and ``status`` report a member that has no data, or that runs on deleted or replaced
    files. ``restart`` refuses it with ``data_lost``.
  - etcd_cluster role - the summary lists the data that ``remove`` deletes, the backups that the retention deletes, and
    the data that remains on the hosts.
