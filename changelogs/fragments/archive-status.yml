---
bugfixes:
  - etcd_cluster role - ``status`` and ``check`` no longer call a WAL archive restorable if ``restore`` would refuse it
    with the same inventory, as after a downgrade or on k3s. They name an archive that is restorable, or else the
    refusal and its next step. The advice after an outage omits such a restore too.
  - etcd_cluster role - the WAL archive's job now runs while a restarted member waits for quorum. It stayed queued, so
    the last committed writes were not uploaded. ``deploy``, or ``backup`` on another tool's cluster, updates its unit
    without a restart of etcd.
