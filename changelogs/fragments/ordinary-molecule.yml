---
minor_changes:
  - Molecule scenarios - the playbooks of Molecule's Docker driver create the hosts of ``default``, ``dead_member``,
    ``remove_follower`` and ``remove_leader``, and ``prepare.yml`` starts their cluster. Platform settings apply, and
    platforms can have any name. ``molecule/README.md`` lists all scenarios.
  - test bed - add the image kind ``plain``, whose Python is not patched, and ``etcd-testbed releases --which``.
bugfixes:
  - Molecule scenarios - ``molecule test`` runs ``prepare.yml``, ``side_effect.yml`` and ``cleanup.yml``. It used to
    skip them, and pass.
  - test bed - ``molecule login`` opens a shell. The step ``create`` warns about platform settings that are not applied,
    and about playbooks that the test sequence omits.
