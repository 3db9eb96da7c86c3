---
# Generated from docs/reference/upgrade-notes.md by `python -m tools.docs`.
breaking_changes:
  - '``etcd_cluster_ca_dir`` - Must be absolute. Has no default without an inventory file, or with inventories
    in several directories. Action or override - Set it.'
  - '``etcd_cluster_wal_dir`` - Names the parent of the ``wal`` directory, not the WAL itself. Action
    or override - Move the WAL, or set the parent.'
  - '``etcd_cluster_data_dir``, ``etcd_cluster_wal_dir`` - Relative paths and system directories are refused.
    Action or override - Use a dedicated directory.'
  - Presets - ``wan`` sets ``snapshot-catchup-entries`` instead of ``snapshot-count``. ``small`` no longer
    sets ``max-snapshots``. Action or override - Expect a rolling restart.
  - '``etcd_cluster_settings`` - Unknown, duplicate and role-managed flags are refused. Action or override
    - Follow the message. Move ``listen-metrics-urls`` to ``etcd_cluster_metrics_urls``.'
  - '``etcd_cluster_root_password`` - A number is refused. Action or override - Quote it.'
  - Passwords and the CA passphrase - A value that Ansible would mask in a result is refused (``masked_result``).
    Action or override - Choose another.
  - '``etcd_cluster_restore_again`` - ``false`` no longer repeats a restore. Action or override - Use
    a new label.'
  - Module and inventory options - Misspelled booleans, and booleans given for numbers or names, are refused.
    Action or override - Use an accepted form.
  - '``etcd_ca_info`` - Has no ``names`` option. Action or override - Use ``path`` or ``files``.'
  - Fact ``etcd_cluster__backup`` - Has a public alias. Action or override - Use ``etcd_cluster_backup_result``.
  - 'apt holds the etcd packages, and needrestart skips etcd. Action or override - ``etcd_cluster_hold_packages:
    false``.'
  - A new host whose distribution has no etcd 3.4 or newer is refused. Fedora and SUSE get their own package
    names and holds. Action or override - ``etcd_cluster_version``, ``etcd_cluster_packages``.
  - With the default callback, the playbooks print a failure as text instead of JSON. Action or override
    - ``-v``.
  - 'Upgrades, downgrades, restores and CA rotations take a backup first. Action or override - ``etcd_cluster_backup_before_change:
    false``.'
  - Empty hosts do not bootstrap if they were members, or if private CAs for the cluster name exist. Action
    or override - ``etcd_cluster_forget``.
  - A cluster is not bootstrapped beside unused data, and a takeover that would drop a setting is refused.
    Action or override - ``etcd_cluster_accept``.
  - '``restore`` and ``recover`` leave the unit of another tool in place, and ``restart`` no longer reads
    the role''s settings for it. Action or override - Run ``adopt`` first.'
  - With ``ETCDCTL_CACERT`` or ``ETCDCTL_CERT`` set, the default endpoint uses TLS. Action or override
    - Set ``endpoints``.
  - A concurrent run is refused. Action or override - ``etcd_cluster_wait_for_run``.
  - Enabling authentication on a cluster in use is refused. Action or override - ``etcd_cluster_accept``.
  - With only ``https`` endpoints, no password is sent to an advertised ``http`` URL. Action or override
    - Add the URL to ``endpoints``.
  - For restarts, accepting ``would_lose_quorum`` applies only to two-member clusters.
  - Playbooks fail on an empty group, and the role refuses to plan for part of a group.
