---
release_summary: >-
  A WAL archive saves the writes between backups, so that a restore can reach a given time, also on new hosts. The new
  playbook ``restore_keys`` undoes a deletion, and verifies that Kubernetes keeps the restored objects. The collection
  supports ansible-core 2.14 and newer, and what a run reports as done survives a power loss. The published plays of
  ``etcd_member`` verify their goal, and the main Molecule scenarios use the playbooks of the Docker driver.
  Before you upgrade, read ``docs/reference/upgrade-notes.md``.
