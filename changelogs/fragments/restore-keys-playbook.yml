---
minor_changes:
  - etcd_cluster role - add the playbook and entry point ``restore_keys``, which cannot replace a cluster. Without a
    selection, it lists the deletions since a backup.
  - etcd_cluster role - a run that discards data is refused with ``misspelled_variable`` if an unknown variable resembles
    one that would limit it.
  - etcd_cluster role - a key restore reads the keys again after some seconds, and names those that are gone.
bugfixes:
  - etcd_cluster role - a key restore no longer succeeds while Kubernetes deletes the objects again. The new refusals are
    ``would_be_garbage_collected`` and ``deletion_in_progress``.
  - etcd_cluster role - the list of deletions has one group for each command, including a deleted
    CustomResourceDefinition, and counts the groups that it hides. With a selection, it has exactly the groups with
    selected keys.
