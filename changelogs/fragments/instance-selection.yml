---
minor_changes:
  - etcd_host_info - ``certificates[].key_type`` makes a certificate with another type of key due for renewal.
  - etcd_cluster role - a new cluster gets CA and backup directories with a suffix, such as ``etcd-ca/etcd@prod``, if a
    sibling inventory or another etcd on the hosts would have the same ones.
bugfixes:
  - etcd_cluster role - ``status`` and ``check`` do not report another cluster's backup as the newest one.
  - etcd_cluster role - every playbook refuses ports, endpoints and directories that belong to another instance on the
    host than the selected one. ``backup`` and ``check`` could work on the wrong cluster.
  - etcd_cluster role - the default CA and backup directories are found whether the inventory is given as a file, a
    directory or a link.
  - etcd_cluster role - ``adopt`` restores the role's unit if the previous tool has overwritten it without a restart.
  - etcd_cluster role - server and peer certificates get RSA keys if ``cipher-suites`` allows no others. ECDSA keys
    locked out TLS 1.2 clients, and ``deploy`` now replaces them without a restart.
