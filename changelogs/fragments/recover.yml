---
minor_changes:
  - recover - ``etcd_cluster_recover_from`` also takes the inventory name of the member's host, or the member's ID.
bugfixes:
  - recover, etcd_data_dir_snapshot - use the intact data of a member that was removed from the cluster, instead of refusing it with ``data_damaged``.
  - recover - the plan and the summary name the lost members and say to keep their hosts off, even if those have left the group. They also say to add members if the new cluster tolerates no failure.
  - restore, etcd_backup - a file that the identity cannot decrypt is no longer called damaged, and the refusal for the resulting gap names the identity.
  - etcd_backup - a drill states an etcd release as needed only if the files record it. It no longer warns that a binary is not the cluster's version if that is unknown.
  - No next step is only to fix the problem. After a file error, it names the permissions, the free space, the mount or the path, whichever has caused it.
  - status - the advised removal of a member with wrong data no longer overrides the quorum check if the remaining members cannot reach each other. With several wrong members, each removal is judged after the earlier ones.
