---
minor_changes:
  - etcd 3.5.37, 3.6.18 and 3.7.5 are the tested and recommended versions. The list of known issues includes their
    fixes.
  - etcd_cluster_plan, etcd_cluster role - an upgrade to an earlier patch release than 3.5.37, 3.6.18 or 3.7.5 warns
    that a power loss after a defragmentation may bring back the old database. It is not refused.
