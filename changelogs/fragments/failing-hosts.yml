---
minor_changes:
  - >-
    etcd_cluster role - warn once on an ansible-core that is newer than the tested versions.
  - >-
    etcd_cluster role - report a member that serves clients only on a Unix socket as ``unix_socket_only``, with the
    listener to add.
  - >-
    etcd_host_info - add ``disks[].write_error``, the result of a test write.
  - >-
    test bed - the platforms of the Molecule driver and the hosts of a ``Cluster`` (``names``) can have any name, and
    pre-releases of etcd can be fetched and selected. The scenarios ``default`` and ``dead_member`` run on Podman.
bugfixes:
  - >-
    etcd_cluster role, etcd_restart - a disk that rejects writes although it is mounted read-write went unnoticed, so a
    restart could stop its member for good. Disks are now tested with a write. The new code ``disk_error`` covers
    failures other than a read-only file system.
  - >-
    etcd_cluster role, etcd_host_info - a unit in a restart loop counted as running whenever it had a main process.
  - >-
    etcd_cluster role - the next step of a refused plan could be the command that was refused.
  - >-
    etcd_cluster role - before ansible-core 2.17, the role failed on all hosts if it ran in the ``always`` section of a
    block that had failed on one host.
  - >-
    etcd_cluster role - ``monitor`` failed with a Python error for a member without a TCP URL.
  - >-
    test bed - ``molecule destroy`` left the hosts if the driver's options had become invalid, and ``--workers`` ended
    with an undefined variable.
