---
minor_changes:
  - etcd_cluster role - the CA directory is needed only for signing, and ``rotate_certificates`` replaces lost CAs.
  - etcd_cluster role - ``deploy`` changes the root password with ``etcd_cluster_previous_root_password``, resets a lost
    one, and updates the timers.
  - etcd_cluster role - ``restore`` compares the snapshot with the data that it replaces, can replace its root password,
    and stops writes for a shorter time.
  - etcd_cluster role - ``adopt`` renews another tool's expired certificates if it has the CA key.
  - modules - add the connection option ``previous_password``, with which ``etcd_authentication`` changes the password.
  - etcd_snapshot_restore - add ``min_raft_index``, and options that verify or replace the root password.
  - etcd_cluster_info - add ``count_keys``.
  - etcd_data_dir_info - return ``directory.replay``.
bugfixes:
  - etcd_cluster role - ``restore`` detects a wrong root password before it stops a member.
  - etcd_cluster role - logged-in clients no longer hang after a restore. Managed clients are reloaded and verified.
  - etcd_cluster role - managed clients keep working when ``deploy`` creates CAs or switches provided ones.
  - etcd_cluster role - a repeated ``recover`` starts the members on new hosts, and sets up the clients and timers.
  - etcd_cluster role - timers no longer get a login that etcd rejects.
  - etcd_backup, etcd_data_dir_snapshot - replay the WAL whenever it reaches back to the database, also in ``recover``.
