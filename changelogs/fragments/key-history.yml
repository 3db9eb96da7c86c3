---
minor_changes:
  - >-
    etcd_cluster role - ``restore_keys`` without variables saves a snapshot, and lists the deletions in its history. They
    can be undone without a backup, a WAL or an etcd binary.
  - >-
    etcd_cluster role - add ``etcd_cluster_restore_revision``, which restores keys from a revision in a snapshot's own
    history.
  - >-
    etcd_cluster role - a list in ``etcd_cluster_restore_keys`` may have exceptions, as ``{"except": PATTERN}``.
bugfixes:
  - >-
    etcd_cluster role - a restored Kubernetes object could take the cluster IP, node port, volume, Pod CIDR, device or
    resource name of a newer one. That is now refused with the new code ``allocation_conflict``, which
    ``etcd_cluster_accept`` can override.
  - >-
    etcd_cluster role - the command for a deleted namespace omitted its objects below another key prefix, such as
    OpenShift's ``/openshift.io/``.
  - >-
    etcd_cluster role - the deletion of a top-level prefix was grouped with an earlier series of deletions within it.
