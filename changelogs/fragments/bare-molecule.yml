---
minor_changes:
  - Molecule scenarios - ``molecule test`` works in a fresh clone without ``make``, in an environment that has only
    ansible-core, Molecule, its Docker driver, ``etcd3`` and testinfra. A scenario names and fetches the packages, the
    image and the etcd versions that it lacks, and installs nothing into that environment.
bugfixes:
  - Molecule scenarios - ``molecule test -s role_killed`` no longer requires ``QUORUM_ETCD_HOPS``.
  - test bed - the Molecule driver reports an unusable Docker engine or an invalid option once, in ``create``.
    ``destroy`` fails only for a scenario that has hosts.
