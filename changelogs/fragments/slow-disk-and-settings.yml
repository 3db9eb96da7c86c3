---
minor_changes:
  - client_files - return ``can_wait``.
  - etcd_certificate_plan - return ``ca_causes``.
  - etcd_host_info - return ``unreadable`` for a timer whose status file cannot be read.
bugfixes:
  - etcd_cluster_info - report a disk that is slow now as ``slow_disk``, after any uptime and before the findings that it
    causes. It is then also in ``concerns``, which lists failures before warnings.
  - etcd_member - name the disk instead of the network if slow syncs cause a refusal.
  - The next steps of ``slow_peer`` and ``leader_changes`` name the timeouts to change, instead of a preset that explicit
    settings override.
  - Next steps name the variable or option to change, such as ``etcd_cluster_member_name`` for a renamed host.
