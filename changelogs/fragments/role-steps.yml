---
minor_changes:
  - etcd_cluster role - runs fewer tasks, and ``-v`` shows why each one ran or was skipped. Some task names have changed.
  - etcd_cluster role - ``restart`` does not test the configuration of a member that is unchanged since its start.
  - etcd_cluster role - a failed task's message is its cause, and ``backup`` and ``maintain`` show differences only with
    ``--diff``.
bugfixes:
  - etcd_cluster role - pipelining applies only to the role's own tasks, and no longer overrides ``ansible.cfg``.
