---
# Generated from docs/reference/upgrade-notes.md by `python -m tools.docs`.
breaking_changes:
  - '**Earlier versions printed secrets in verbose output.** Delete such logs, and rotate the root password,
    adopted CAs, and off-site or mirror credentials, as the changelog''s security fixes describe.'
  - '**A cluster that was grown with learners may tolerate fewer failures than reported.** Run ``status``
    or ``etcd_cluster_info`` on it. Members that cannot reach each other now lower ``fault_tolerance``,
    make ``healthy`` false, and block the operations that depend on them.'
  - '**A learner whose peer URLs were updated on etcd 3.5 or 3.6 can lose its vote at a restart.** Replace
    such a member. On 3.6, ``etcd_member`` refuses the update: remove the learner and add it again.'
  - '**Run the first deploy with all variables.** The hosts record their names. Later runs that lack them
    are refused, and ``check`` fails. Move them beside the inventory, or accept ``variables_not_loaded``.'
  - A learner is promoted only if the voting members can connect to it. Correct its peer URL, or accept
    ``peer_url_unreachable``. ``release`` is also checked for a registered learner.
  - '``data_differs`` and ``member_corrupt`` name a member only if independent copies show that it is
    wrong. Otherwise ``member`` is ``null`` and the refusal is ``corruption_undecided``; compare the members''
    keys.'
  - A wipe also keeps a replica that differs from the others or cannot be compared. Delete ``member-before-wipe-*``
    when no longer needed.
  - Every failure of the role has a ``refusal`` or an ``error``. Match its code, because ``msg`` has changed.
  - A peer port in ``endpoints`` fails with ``not_etcd``, instead of ``transport_unavailable`` or ``tls_error``.
    Use the client port.
