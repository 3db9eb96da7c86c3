---
minor_changes:
  - The role stages settings, the unit, certificates and binaries on all hosts, tests them with etcd and systemd, and
    activates them one member at a time. A member that does not return is rolled back (``rolled_back``,
    ``rollback_failed``, ``rollback_unsafe``).
  - etcd_restart - the option ``change_record`` activates a change that ``member_change`` has staged. A failed start
    reports the cause from etcd's log.
bugfixes:
  - A failed configuration change no longer leaves files on the other hosts that stop their members at the next restart.
  - A backup schedule that systemd has rejected can be removed.
  - A binary that was replaced by an identical file no longer causes a restart.
