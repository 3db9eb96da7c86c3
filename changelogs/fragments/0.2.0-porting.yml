---
# Generated from docs/reference/upgrade-notes.md by `python -m tools.docs`.
breaking_changes:
  - '``etcd_cluster_ca_dir``, with ``-i DIRECTORY`` - New CAs are stored beside the directory. Existing
    ones inside it stay in use. Action or override - To stop Ansible''s warnings about them, move ``etcd-ca``
    beside the directory.'
  - '``etcd_cluster_backup_dir``, ``etcd_cluster_monitoring_dir`` - If the hosts are listed in a subdirectory
    of ``-i DIRECTORY``, the defaults are beside that directory, not inside it. Action or override - Move
    the files, and update Prometheus.'
  - '``ansible_become`` - No longer applies to tasks on the controller. Action or override - If root owns
    the CA or monitoring directory, ``chown -R`` it to your user.'
  - '``etcd_cluster_address`` - A new member uses the network of the existing ones, or is refused. A new
    cluster prefers ``ansible_host`` to the default route. Existing members keep their address. Action
    or override - Set it, or ``etcd_cluster_network``, for another network.'
  - '``etcd_cluster_unit_settings`` - ``WatchdogSec``, ``RuntimeMaxSec`` and ``LimitCPU`` are refused
    unless they are off. So is an empty ``Environment``, ``EnvironmentFile`` or ``ExecStartPost``. Action
    or override - Remove them.'
  - '``etcd_cluster_settings`` - Spaces after commas are removed from list flags such as ``cipher-suites``.
    Action or override - Expect a rolling restart if a value has any.'
  - '``ETCDCTL_USER`` - With ``ETCDCTL_PASSWORD``, the whole value is the name, as in etcdctl. Action
    or override - Remove ``:PASSWORD`` from it.'
  - 'The role''s tasks use pipelining, which fails with sudo''s ``requiretty``. Action or override - ``ansible_pipelining:
    false``, or ``pipelining`` in ``ansible.cfg``.'
  - 'Your own tasks in a play with the role, and reboot hooks, no longer get pipelining from it. Action
    or override - ``ansible_pipelining: true``.'
  - '``backup`` and ``maintain`` show differences only on request. Action or override - ``--diff``.'
  - '``etcd_member`` does not update a member by name while its registered host is an endpoint that does
    not respond. Action or override - ``member_id``.'
  - '``etcd_cluster_info`` does not report a split cluster as ``healthy``.'
  - A takeover that would drop a unit directive or a variable is refused, also for a unit without data.
    Action or override - ``etcd_cluster_unit_settings``, ``etcd_cluster_accept``.
  - '``deploy`` refuses a drop-in that sets other ``ETCD_*`` variables than the inventory. Action or override
    - Move them to ``etcd_cluster_settings``.'
  - '``adopt`` does not add the role''s sandbox, and keeps the certificates if it cannot issue them. Action
    or override - ``etcd_cluster_sandbox``, ``etcd_cluster_certificates``.'
  - A CA rotation stops after its first stage while a managed client's process is older than the new CA.
    Action or override - Restart the client, or ``etcd_cluster_accept``.
  - A provided certificate or CA with a negative serial number is refused, because current etcd versions
    reject it. Action or override - none; reissue it.
