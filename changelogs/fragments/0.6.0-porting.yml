---
# Generated from docs/reference/upgrade-notes.md by `python -m tools.docs`.
breaking_changes:
  - '**Copies of the earlier join and removal plays can succeed without their result.** On a re-imaged
    host, ``join.yml`` started etcd and succeeded while the member was down. Add the checks of the current
    plays.'
  - '**Kubernetes could delete restored keys again after a successful run.** If you have restored objects
    whose owners were deleted too, verify that they exist. Such a restore now needs a restart of kube-controller-manager,
    refuses a namespace that is still being deleted, and fails if an object is gone after 20 seconds.'
  - A run that discards data is refused with ``misspelled_variable`` if an unknown variable resembles
    one that would limit it.
  - An accepted code no longer overrides another refusal. ``another_learner`` also overrode ``member_unstarted``,
    and ``learner_not_ready`` also overrode ``learner_not_live``. Accept both codes if you mean both.
  - With ``data_lost`` accepted, an upgrade or downgrade skipped the comparison of hosts and members.
    It is now refused with ``member_not_found`` if a host has lost its data; run ``deploy`` first.
  - With ``etcd_cluster_upgrade_take_snapshots``, an upgrade could pass although a member's files were
    unreadable. It is now refused with ``raft_files_unread``.
  - '``examples/remove.yml`` fails if its name matches no member while another is unhealthy. Use ``-e
    member_id=ID``.'
  - A Molecule scenario in the checkout now runs its ``prepare.yml``, ``side_effect.yml`` and ``cleanup.yml``.
    With the driver ``molecule-etcd``, add these steps to your ``test_sequence``.
  - 'In a scenario that lets the test bed create its hosts, ``driver.name: docker`` causes a warning.
    Use ``default``, and rename ``driver.options`` to ``driver.testbed``.'
  - The hosts of ``default``, ``dead_member``, ``remove_follower`` and ``remove_leader`` have new names,
    such as ``default-etcd1``.
  - Many tasks of the role have new names, which state when they act. Update ``--start-at-task``, and
    callbacks that match task names.
  - A host that Ansible has dropped from the play and that is still unreachable causes ``host_unreachable``,
    not ``needs_all_hosts``. A clock that is past the expiry of a valid certificate causes ``certificate_unusable``.
  - '``vote_lost`` no longer names a healthy member after another one has caught up from a snapshot. A
    member whose files contradict the others'' votes is now reported as ``votes_differ``.'
  - The playbooks neither start nor adopt another tool's unit that sets both a flag and its variable,
    with which etcd exits. Remove one of them.
  - The transfer of a large file can log in to a host a second time. If each login needs a confirmation,
    set ``ssh_args`` to keep one connection.
