---
bugfixes:
  - restore - a restore to ``end`` keeps the writes that the members acknowledge between the replay and their stop. They used to be lost.
  - restore, recover, etcd_backup, etcd_snapshot_restore - the files of an earlier cluster with the same ID are no longer taken for later writes, or offered as the latest state.
  - restore, etcd_backup - a replay to ``end`` is refused if a later backup shows a change of users or roles that it lacks.
  - restore, etcd_backup - the late increments of a member that was stopped, or has a wrong clock, are no longer taken for a fork.
  - restore, recover, status - the command for the latest state has the confirmations that it needs, and says if that state is of another history.
