---
minor_changes:
  - etcd_member - return a learner's progress in ``refusal.progress`` when its promotion is refused.
bugfixes:
  - all modules and playbooks that change a cluster or store a backup - refuse with ``split_brain`` if several processes
    run with one member ID, such as hosts that were started with etcd's defaults, or a cloned host. ``status``,
    ``check`` and ``etcd_cluster_info`` report it.
  - etcd_cluster_info - a split cluster is no longer ``healthy``.
  - etcd_member - refuse to add a host that runs on a copy of a member's data, or to move that member's peer URLs to it.
    A change of peer URLs needs ``member_id`` if an endpoint on the member's former host does not respond.
  - etcd_member - a repeated removal by ``name`` and ``peer_urls`` succeeds if the members share a name, and an addition
    under a shared name asks for a unique one.
