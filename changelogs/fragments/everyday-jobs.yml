---
minor_changes:
  - etcd_cluster role - every member gets ``etcdctl.sh``, which runs etcdctl with its endpoints and certificates.
  - etcd_cluster role - ``--limit`` selects the members to change in ``deploy``, ``plan``, ``restart``, ``reboot`` and
    ``upgrade``.
  - etcd_cluster role - the new playbook ``uninstall`` removes a cluster from its hosts.
  - etcd_cluster role - ``etcd_cluster_maintain_schedule`` runs maintenance from a timer on the hosts.
  - etcd_cluster role - with ``etcd_cluster_textfile_dir``, the hosts export metrics about certificates, backups,
    maintenance and alarms. The alert rules and the dashboard use them.
  - etcd_cluster role - ``check`` compares the members' data (see ``etcd_cluster_check_hashes``), and warns
    about etcd versions with a known fault.
bugfixes:
  - etcd_cluster_info, etcd_alarm - members are hashed one at a time, so that damaged databases cannot crash several at
    once. The comparison also works during a compaction and at the compacted revision.
  - etcd_cluster role - a member that stops or restarts during discovery is no longer taken for a process without a
    unit, which caused a wrong ``managed_elsewhere`` refusal.
  - etcd_cluster role - in a container, inspecting a member that systemd is just starting no longer fails with
    ``Permission denied``.
