---
minor_changes:
  - etcd_cluster role - managed hosts record the cluster's name, its ID, the IDs that it replaced and its retired CAs.
  - etcd_cluster role - ``status`` and ``check`` show every cluster in the group, with its hosts and revision.
bugfixes:
  - etcd_cluster role - no playbook changes or backs up a group whose hosts run several clusters, or a cluster with another
    name (``cluster_name_mismatch``). ``uninstall`` could wipe such hosts.
  - etcd_cluster role - when lost hosts return after a recovery or restore, the new cluster is known as their successor.
  - etcd_cluster role - ``restore`` and ``recover`` treat a member that rejects the login or the TLS handshake as running.
  - Modules detect the endpoints of a second cluster also when authentication is enabled.
security_fixes:
  - etcd_cluster role - an older copy of the CA directory no longer makes the members trust a retired CA (``ca_stale``).
