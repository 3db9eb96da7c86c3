---
release_summary: >-
  The published plays of ``etcd_member`` verify their goal, and its refusals name what the task lacks. The main Molecule
  scenarios use the playbooks of the Docker driver, and the others run their ``prepare.yml``, ``side_effect.yml`` and
  ``cleanup.yml``. The collection supports ansible-core 2.14 and newer, and what a run reports as done survives a power
  loss. Before you upgrade, read ``docs/reference/upgrade-notes.md``.
