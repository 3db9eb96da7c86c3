---
bugfixes:
  - check, status - report a member whose next start would fail or do harm, such as one with ``force-new-cluster`` in its configuration. ``check`` used to pass, although a restart was refused.
  - check - fail if a drop-in overrides the inventory's settings, or if a temporary etcd does not start with files that have changed since the member started.
  - check - fail while any client, peer or HTTP listener lacks the inventory's TLS, also after ``migrate_tls`` and on another tool's cluster, and while any member has authentication disabled.
  - restart, reboot, deploy - do not start a member of the role with ``force-new-cluster`` in its files. It used to drop the other members.
  - check, status - log lines that name no cause, such as ``request stats``, are no longer shown as evidence.
  - remove, restore, recover - a static pod stays stopped if a copy of its manifest, such as ``etcd.yaml.backup``, is in the same directory. The kubelet used to start the copy, after a wipe as an empty cluster.
  - restart, remove, restore, recover - the refusal names a static pod's manifest whose settings cannot be read, instead of saying that no kubelet runs etcd.
