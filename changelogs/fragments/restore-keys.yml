---
minor_changes:
  - restore_keys - take a backup of a cluster that the running one has replaced without ``other_cluster_backup``, such as the one that ``restore`` has just made.
bugfixes:
  - restore_keys - leave out a key with a lease that has a later deletion of its own, unless a pattern without ``*`` names it. A released lock used to return, and every client waited for it.
  - restore_keys - the command for later puts no longer restores fewer keys than the refused run. A second command adds the keys that only the backup has.
  - restore_keys - a printed command accepts ``other_cluster_backup`` and ``unmatched_pattern`` where it needs them, and says if its backup is of another cluster or history. The advice to accept a code keeps the codes that were already accepted.
  - restore_keys - the search for later puts is exact for more than 10,000 selected keys, and ignores the backups of another history with the same cluster ID.
