---
# Generated from docs/reference/upgrade-notes.md by `python -m tools.docs`.
breaking_changes:
  - '**Default directories have moved.** With ``-i DIRECTORY``, new CAs are stored beside it; move an
    existing ``etcd-ca`` there to stop Ansible''s warnings. If the hosts are listed in a subdirectory,
    move backups and monitoring files too, and update Prometheus.'
  - '**Spaces after commas are removed from list flags.** Expect a rolling restart if ``etcd_cluster_settings``
    has any.'
  - A new member uses the network of the existing ones, and a new cluster prefers ``ansible_host`` to
    the default route. Override this with ``etcd_cluster_address`` or ``etcd_cluster_network``.
  - '``ansible_become`` no longer applies on the controller. If root owns the CA or monitoring directory,
    ``chown -R`` it.'
  - 'The role uses pipelining; with sudo''s ``requiretty``, set ``ansible_pipelining: false``. Your own
    tasks and reboot hooks no longer inherit it, and need ``true``.'
  - '``etcd_cluster_unit_settings`` refuses ``WatchdogSec``, ``RuntimeMaxSec`` and ``LimitCPU`` unless
    they are off, and an empty ``Environment``, ``EnvironmentFile`` or ``ExecStartPost``. Remove them.'
  - A drop-in with other ``ETCD_*`` variables than the inventory is refused. Move them to ``etcd_cluster_settings``.
  - A takeover that would drop a unit directive or variable is refused. Add it to ``etcd_cluster_unit_settings``,
    or accept the loss.
  - '``adopt`` adds no sandbox, and keeps certificates that it cannot issue. See ``etcd_cluster_sandbox``
    and ``etcd_cluster_certificates``.'
  - A CA rotation stops while a managed client's process is older than the new CA. Restart the client,
    or accept the refusal.
  - Reissue provided certificates and CAs with a negative serial number, which etcd rejects.
  - With ``ETCDCTL_PASSWORD``, remove ``:PASSWORD`` from ``ETCDCTL_USER``.
  - '``etcd_member`` needs ``member_id`` to update a member whose registered host is an unresponsive endpoint.'
  - '``etcd_cluster_info`` does not report a split cluster as ``healthy``.'
  - '``backup`` and ``maintain`` show differences only with ``--diff``.'
