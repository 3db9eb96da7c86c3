---
minor_changes:
  - etcd_cluster role - ``status`` and ``check`` warn about etcd's security advisories on every affected version, not only
    on 3.7.0. One ``version_bug`` finding lists those that can apply and the critical bugs, and names the version to
    upgrade to.
  - cluster_findings, status_table - include that warning.
