---
# Generated from docs/reference/upgrade-notes.md by `python -m tools.docs`.
breaking_changes:
  - '**The check_mode keyword applies to the whole role.** ``check_mode: false`` makes changes under ``--check``,
    so remove it.'
  - '**Secrets are deleted on a host that leaves.** ``remove`` and ``replace`` delete the role''s keys,
    certificates and timers there. Give other programs their own keys.'
  - '**Clusters with the same name get separate directories.** If a neighboring inventory has the same
    cluster name, new CAs and backups get a suffix; update jobs that copy them. If two clusters share
    CAs, copy the directory and set ``etcd_cluster_ca_dir`` for each before a CA rotation.'
  - '**Do not finish an interrupted restore with an earlier release.** ``restore`` kills the old members,
    and starts at a high Raft index and above the replaced revision, which can add several billion.'
  - '**Manual edits of a job''s units are overwritten.** Move them to drop-ins.'
  - A maintenance timer defragments only its own member. Run ``maintain`` to give every host one.
  - Timers no longer start etcd. ``deploy`` corrects them, or ``backup`` on another tool's cluster. Until
    then, they are a ``drift`` warning.
  - '``check`` fails for more findings, such as a missing timer or a wrong root password. Run it with
    the deployment''s variables. It hashes only a small database, unless ``etcd_cluster_check_hashes``
    is ``true``.'
  - Ports, endpoints and directories of another etcd instance are refused. Correct them, or use separate
    inventories. After ``uninstall``, select an instance with another unit name by ``etcd_cluster_service``
    or ``etcd_cluster_data_dir``.
  - Without CA keys, ``deploy`` installs no CA bundles, and a run that must sign refuses with ``ca_lost``.
  - '``restore`` and ``recover`` refuse a wrong root password (set ``etcd_cluster_previous_root_password``),
    and reload and verify managed clients (skip them with ``etcd_cluster_clients: []``). If a password
    change is pending, run ``deploy`` before repeating a restore.'
  - '``restore`` refuses members that reject the login or TLS handshake, unless ``etcd_cluster_backup_before_change``
    is ``false``.'
  - Unless accepted, playbooks refuse another cluster name or retired CAs (accept these in ``deploy``),
    a restart on a full or read-only disk, the loss of v2 keys, a change of provided CAs that locks out
    a managed client, replacing a shared binary, and a reboot that costs another cluster its quorum.
  - A masked unit is refused. Run ``systemctl unmask``.
  - An unreachable host causes ``host_unreachable`` and exit code 2, not 4.
  - A wipe keeps data that is not a replica of the running cluster as ``member-before-wipe-TIME``. Delete
    it afterwards.
  - '``adopt`` renews expired certificates in the previous tool''s files, and keeps ``*.before-renewal``.'
  - If ``cipher-suites`` has only RSA suites, ``deploy`` replaces ECDSA keys without a restart.
  - '``database_only`` includes the WAL entries that can be replayed.'
  - The ``hash`` of a snapshot with over 150,000 key revisions is ``null``, because hashing pauses writes.
  - Steps on the controller use Ansible's own Python, even with ``-e ansible_python_interpreter``.
