---
bugfixes:
  - etcd_member, etcd_cluster role - refuse a removal or replacement that matches no member with ``member_may_remain`` if a member is down or has a similar name, host, URL or ID.
  - etcd_member - ``promoted`` succeeds only for a healthy voting member.
  - etcd_member, etcd_leader, etcd_gate, etcd_restart, etcd_defrag, etcd_cluster role - refuse a name that can mean two members, with ``ambiguous_name`` or ``ambiguous_identity``.
  - etcd_cluster role - refuse a client's ``prefixes`` without a root password with ``prefixes_not_enforced``.
  - modules - fail instead of warning for ``ETCDCTL_DISCOVERY_SRV`` without ``endpoints``, and for an invalid boolean in an ``ETCDCTL_*`` variable.
  - modules - refuse a key or password that YAML has read as a number, because ``0123`` would become ``83``.
