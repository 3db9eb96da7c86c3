---
# Generated from docs/reference/upgrade-notes.md by `python -m tools.docs`.
breaking_changes:
  - '``etcd_cluster_ca_dir``, ``etcd_cluster_backup_dir`` - A new cluster gets a suffix if a sibling inventory
    has the same cluster name. A cluster that shares its backup directory with a sibling continues in
    its own. Action or override - Update jobs that copy that directory. If two clusters share CAs, copy
    the directory and set ``etcd_cluster_ca_dir`` for each before a CA rotation.'
  - Several etcd instances on a host - Ports, endpoints or directories of another instance are refused,
    also by ``status``, ``check`` and ``backup``. Action or override - Correct them, or give each cluster
    its own inventory.
  - Another etcd on the hosts of an uninstalled cluster - It is no longer selected by default, unless
    it has the same unit name. Action or override - Set ``etcd_cluster_service`` or ``etcd_cluster_data_dir``.
  - '``cipher-suites`` with only RSA suites - ``deploy`` replaces ECDSA server and peer keys, without
    a restart.'
  - '``etcd_cluster_check_hashes`` - By default, ``check`` hashes only a small database. Action or override
    - Set it to ``true`` to hash at any size, which pauses writes.'
  - Earlier versions printed secrets in verbose output. ``-vvv`` no longer shows a step's SSH command
    or raw output. Action or override - Delete such logs, and rotate the root password, adopted CAs, and
    off-site or mirror credentials, as the changelog describes.
  - '``data_differs`` and ``member_corrupt`` name a member only if independent copies show that it is
    wrong. Otherwise ``member`` is ``null``, and the refusal is ``corruption_undecided``. Action or override
    - Compare the keys of the sides.'
  - A wipe by ``deploy``, ``replace`` or ``remove`` keeps a replica that differs from the other members,
    or cannot be compared with them. Action or override - Delete ``member-before-wipe-*`` once you no
    longer need it.
  - A learner is promoted only if the voting members can connect to it, which can take 5 to 10 s to verify.
    Action or override - Correct its peer URL, or accept ``peer_url_unreachable``.
  - '``fault_tolerance`` is lower, and ``healthy`` is false, if members cannot reach each other. A removal,
    restart, leadership transfer or defragmentation that depends on them is refused. Action or override
    - Run ``status`` or ``etcd_cluster_info`` on each cluster that was grown with learners.'
  - On etcd 3.6, ``etcd_member`` refuses to update the peer URLs of a learner, which would lose its vote
    at a restart. Action or override - Remove it and add it again. Also replace a member that was updated
    as a learner on 3.5 or 3.6.
  - '``etcd_member`` also checks ``release`` for a learner that is already registered. Action or override
    - Correct the version.'
  - A peer port in ``endpoints`` that cannot be used fails with ``not_etcd``, instead of ``transport_unavailable``
    or ``tls_error``. Action or override - Use the client port.
  - '``etcd_alarm`` warns that ``state: listed``, its default, is deprecated. Action or override - Use
    ``etcd_alarm_info``.'
  - '``check`` fails for more findings, such as a timer or authentication that the inventory asks for
    and the cluster lacks. Jobs of an earlier release are a ``drift`` warning until their playbook runs.
    Action or override - Run it with the variables of the deployment.'
  - Without usable CA keys, ``deploy`` warns about due certificates and installs no CA bundles. A run
    that must sign refuses with ``ca_lost``. Action or override - Provide the CA directory.
  - The second run of a change of provided CAs refuses to lock out a managed client. Action or override
    - ``etcd_cluster_accept``.
  - '``restore`` and ``recover`` refuse a wrong password with ``root_password_unknown``, reload the managed
    clients, and fail if one cannot read. Action or override - ``etcd_cluster_previous_root_password``;
    ``etcd_cluster_clients: []``.'
  - '``restore`` kills the old members, and a restored cluster starts at a high Raft index. Do not finish
    such a restore with an earlier release.'
  - A repeated ``restore`` fails with ``auth_failed`` while a change of the root password is pending,
    if the hosts have timers. Action or override - Run ``deploy`` first.
  - '``database_only`` permits a loss instead of ignoring the WAL: entries that can be replayed are included.'
  - '``adopt`` renews expired certificates in the previous tool''s files. Action or override - none; it
    keeps ``*.before-renewal``.'
  - '``check`` fails for a wrong root password, even if etcd responds without a login. Action or override
    - Correct the password.'
  - Playbooks refuse to restart a member whose disk is full or read-only. Action or override - ``etcd_cluster_accept``.
  - Playbooks refuse a masked unit, and ``deploy`` overwrites manual edits of a job's units. Action or
    override - ``systemctl unmask``; use drop-ins.
  - If a playbook needs a host that is unreachable, it fails with ``host_unreachable`` and exit code 2,
    not 4.
  - A maintenance timer defragments only its own member, so every host needs one. Action or override -
    Run ``maintain``.
  - The ``hash`` of a snapshot with over 150,000 key revisions is ``null``, because hashing pauses writes.
  - Playbooks refuse hosts of a cluster with another ``etcd_cluster_name``, and CAs that a rotation has
    retired. Action or override - ``etcd_cluster_accept``, in ``deploy``.
  - '``restore`` refuses members that reject the login or the TLS handshake, because it cannot back them
    up. Action or override - ``etcd_cluster_backup_before_change: false``.'
  - Timers no longer start etcd. ``deploy`` corrects installed ones, and so does ``backup`` on another
    tool's cluster.
  - '``upgrade`` and ``downgrade`` refuse to replace a binary that another etcd uses. Action or override
    - Its own directory, or ``etcd_cluster_accept``.'
  - '``reboot`` awaits the other etcd units of a host, and refuses to cost their cluster its quorum. Action
    or override - ``etcd_cluster_accept``.'
  - A wipe keeps data that is not a replica of the running cluster as ``member-before-wipe-TIME``. Action
    or override - Delete it afterwards.
  - '``restore``, ``recover`` and ``uninstall`` with a wipe refuse to lose v2 keys. Action or override
    - ``etcd_cluster_accept``.'
  - A restore starts above the revision that it replaces, which can add several billion.
  - '``remove`` and ``replace`` delete the role''s keys, certificates and timers on the host that leaves.
    Action or override - none; give other programs their own keys.'
  - Steps on the controller use Ansible's own Python, even with ``-e ansible_python_interpreter``.
  - The role's failures that had only a ``msg`` now have a ``refusal`` or an ``error``, and a refusal's
    ``msg`` starts with ``Refused (CODE)``. Action or override - Match the code instead of the text.
  - A run that has not loaded the variables of the deployment is refused, and ``check`` fails. ``deploy``
    reports a change when it records new variables or sources. Action or override - Run the first ``deploy``
    with all variables. Move them beside the inventory, or accept ``variables_not_loaded``.
  - Every unknown ``etcd_cluster_*`` variable causes a warning. Action or override - Correct or rename
    it.
  - 'The keyword ``check_mode`` applies to the whole role, so ``check_mode: false`` makes changes under
    ``--check``. Action or override - Remove the keyword.'
