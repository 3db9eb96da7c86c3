---
minor_changes:
  - etcd_cluster role - next steps name role variables and playbook commands instead of module options, and on another
    tool's cluster only playbooks that work there. Modules name their own options.
  - etcd_cluster role - ``etcd_cluster_validate_certs`` allows the playbooks to operate members with ``auto-tls``.
  - etcd_cluster role - ``remove`` takes a member ID in ``etcd_cluster_member``, for a member that has never started.
bugfixes:
  - modules - if ``ETCDCTL_PASSWORD`` is set, the whole value of ``ETCDCTL_USER`` is the user name, as in etcdctl.
  - modules, etcd_cluster role - lists that are given as text have one syntax. Modules read ``[a,b]`` as two items, and
    role variables may have one item per line.
  - etcd_certificate_check - reports a negative serial number, a duplicate extension and a critical key identifier, which
    OpenSSL accepts and etcd rejects.
  - etcd_cluster role - spaces after commas in list settings such as ``cipher-suites`` no longer reach etcd.
