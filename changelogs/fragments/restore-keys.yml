---
minor_changes:
  - >-
    restore playbook - add ``etcd_cluster_restore_keys``, which copies selected keys from a backup into the running
    cluster, without an outage and without losing later writes.
  - >-
    restore playbook - check mode groups and ranks the deletions since the backup, and prints the command that undoes
    each group. A deleted Kubernetes namespace is one group.
  - >-
    restore playbook - a backup is verified, searched and replayed on the machine that has it, and the result of a replay
    is no longer uploaded to the host that made it. Check mode also replays on static pods.
bugfixes:
  - >-
    restore playbook - no listed entry restored a deleted Kubernetes namespace, and the list of backups recommended the
    newest one, which may already lack the data.
  - >-
    etcd_cluster role - playbooks that need every host refuse with ``host_unreachable`` if the first host of the group
    is unreachable. They crashed before.
