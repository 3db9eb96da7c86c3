---
# Generated from docs/reference/upgrade-notes.md by `python -m tools.docs`.
breaking_changes:
  - '**With blank or missing recipients, 0.4.0 stored and uploaded plain backups.** If you encrypt backups,
    find such copies and delete them.'
  - '**Run deploy or backup once with the recipients.** The hosts then record that the cluster encrypts.
    Until then, only its timers and the controller''s backups show that.'
  - '**If one item of the recipients had further keys after an SSH key, only that SSH key can decrypt.**
    Check ``recipients`` in the records of your backups, and take a new one. Keys after a line break or
    a comma are now used, and a key within the SSH key''s comment is refused.'
  - '**A member that has lost its vote was reported as healthy.** Run ``status`` on a 3.5 or 3.6 cluster
    in which a learner''s peer URLs were ever updated. Such a member now lowers ``fault_tolerance``, fails
    ``check`` and ``state: promoted``, and blocks restarts that need its vote, until you replace it.'
  - A play that skips the role on some hosts of the group, such as with ``when``, is refused with ``needs_all_hosts``.
    It planned as if those hosts had left the group. Other plays that cannot work are refused with ``play_unsupported``.
  - 'With ``strategy: free``, ``maintain``, ``remove`` and the other operations that change a cluster
    of several hosts fail with ``strategy_unsupported``. Every host made the change at the same time.
    Use ``strategy: linear``.'
  - '``monitor`` fails with ``needs_all_hosts`` if a host of the group has failed earlier in the play.
    It dropped that host from Prometheus''s targets. To include an unreachable host, use the playbook,
    or a play without ``gather_facts``.'
  - An HTTPS endpoint whose etcd has just exited, or whose proxy has no backend, is ``connection_refused``
    instead of ``tls_error``.
  - Without ``etcd_cluster_name``, the first ``backup`` of a cluster that was deployed as ``orders`` goes
    to ``etcd-backups/orders``. If its newest backup is already in ``etcd-backups/etcd``, later ones go
    there too until you set the variable.
  - '``healthy`` is false while any alarm is active, including that of a removed member.'
  - Without ``/metrics`` at the client URLs, a promotion is refused if the task's host reaches a voting
    member's peer port but not the learner's. If only that host is barred from the port, accept ``peer_url_unreachable``.
  - A learner that is receiving a snapshot is ``learner_not_ready`` instead of ``learner_not_live``. Its
    finding is the warning ``receiving_snapshot`` instead of ``member_unhealthy``.
  - A removal by a ``member_id`` that was rounded to a floating-point number fails with ``ambiguous_identity``
    instead of reporting ``ok``.
  - 'In check mode, ``state: promoted`` predicts the promotion of a member that is not registered or has
    not started. ``state: present`` succeeds without quorum for the unstarted voter that would restore
    it.'
  - A membership change no longer waits for ``wait_timeout`` if that cannot help. It fails at once if
    it would still be refused after the wait. It waits only 15 s for another member's join that makes
    no progress, if that learner has stopped or the task removes a dead member.
  - A full disk or an unknown failure of age during a decryption is ``path_unusable`` instead of ``snapshot_damaged``.
  - Deleting ``etcd_cluster_backup_recipients`` no longer ends encryption, and a run that would store
    plaintext is refused with ``recipients_missing``. Set it to a literal empty list for one run.
  - '``check`` fails with ``offsite_unencrypted`` if a timer uploads plaintext although the cluster encrypts.
    That was a ``drift`` warning. Run ``deploy`` with the recipients.'
  - '``etcd_backup`` without recipients is refused if the cluster''s newest backup in ``dest`` is encrypted.
    For a plain backup there, set ``recipients`` to ``[]``.'
  - New hosts that are restored from an encrypted backup count as an encrypting cluster. For a copy with
    plain backups, such as staging, set ``etcd_cluster_backup_recipients`` to ``[]``.
  - '``restore`` and ``recover`` refuse a snapshot that fills the quota. Raise the quota, or accept ``quota_exceeded``.'
  - A point-in-time restore with 0.4.0 saved its result under the name of the backup that it started from.
    That name now selects the original backup; to restore the result itself, copy it to another name.
    If the result was deleted, repeating that restore is refused with ``already_restored``.
