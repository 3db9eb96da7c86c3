---
bugfixes:
  - etcd_cluster role - the diagnosis no longer takes a log line of an earlier run of etcd as the cause. With a log file
    and ``log-level`` above ``info``, a repaired member that was later stopped was ``data_damaged``, with ``replace`` as
    its next step.
  - etcd_cluster role - the diagnosis finds a failure in a log file that has just been rotated, and a running member's
    warnings in its log file or pod log.
  - etcd_cluster role - a member in a restart loop is no longer reported as ``member_stopped`` if its next attempt begins
    during the inspection.
  - etcd_cluster role - a failed trial of a new configuration quotes etcd's whole error, even if etcd is still logging.
    The error was sometimes missing or cut off.
