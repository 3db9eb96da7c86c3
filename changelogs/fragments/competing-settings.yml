---
bugfixes:
  - >-
    etcd_cluster role, etcd_host_info, etcd_restart - find the directories of a running etcd by etcd's own rules. A flag
    or variable that a configuration file or a start script overrides was taken for the data directory, so ``adopt``
    could refuse with ``data_dir_changed``. The default ``NAME.etcd`` was not recognized.
  - >-
    etcd_cluster role - read another tool's settings as etcd does if ``--config-file`` is empty, ``--feature-gates`` is
    repeated, an obsolete flag such as ``-force`` has no value, or the name of a variable has lower-case letters.
  - >-
    etcd_cluster role - refuse to start or adopt another tool's member whose unit sets both a flag and its variable.
    etcd exits at such a start.
