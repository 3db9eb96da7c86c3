---
release_summary: >-
  No restore, recovery or drill leaves behind a write that a reachable file shows, unless you confirm the loss.
  Before you upgrade, read ``docs/reference/upgrade-notes.md``.
minor_changes:
  - etcd_snapshot, etcd_backup, etcd_data_dir_snapshot - return ``snapshot.is_stale``.
  - etcd_snapshot_restore - add the option ``origin``, and return ``revoked_keys``.
  - ansible-doc lists the role's common variables once, under the entry point ``main``.
  - rotate_certificates - refuse a misspelled variable that decides which CAs remain trusted.
  - The error for a cron expression in a schedule gives an example instead of a translation.
  - A root password file, a list of checksums and the key of a private CA may be in UTF-16.
  - show - the module is public.
  - The playbooks are faster, because the role starts no ``AnsibleModule`` for its own work on the hosts, and the controller caches the collection's bytecode in ``~/.ansible``.
  - Each call of the role that may change a host is logged in its journal under the identifier ``ansible-quorum.etcd``, without arguments.
  - check - print the findings as ``status`` does, with one finding for a problem that the jobs of several hosts share.
  - restore - say in the plan and the summary when the data ends.
  - restore_keys - the commands for an encrypted history need no identity while the cluster still has the revision.
  - etcd_backup - a drill names the etcd release that it needs, and ``replay_with=download`` fetches it.
  - The refusal of another tool's backup directory names an intact snapshot in it.
  - Molecule driver - plain ``etcdctl`` works on every host, also with TLS and authentication. Add the variables ``etcd_data_dir``, ``etcd_ca_file``, ``etcd_cert_file`` and ``etcd_key_file``, and the state ``unreachable``.
removed_features:
  - The modules ``evaluate``, ``role_check`` and ``etcd_certificate_plan``, the filters ``log_complaints`` and ``option_problems``, and the test ``same_release``.
  - The role's internal modules, filters and lookups, except ``role_options``, ``role_step`` and ``role_value``. They include ``etcd_host_info``, ``etcd_served_certificate``, ``etcd_ca_info``, ``member_certificates`` and ``pem``.
  - status_table, cluster_findings - the options ``hosts`` and ``handshakes``, and positional arguments.
security_fixes:
  - etcd_backup - an empty list of recipients, which a template can yield, does not turn encryption off. Add the option ``allow_plaintext``.
  - The error for an invalid off-site command does not show its arguments.
bugfixes:
  - etcd_cluster_info - report an unreachable peer URL also in the first seconds after a member has started.
  - restore - refuse the target ``end`` if no WAL can be read, instead of taking the backup for the latest state.
  - Refuse with ``would_not_start`` to stop a member whose database ends before its Raft snapshot (etcd issue 21636).
  - Refuse an oversized file, a FIFO or a deeply nested directory with ``limit_exceeded``, instead of exhausting the memory, hanging or crashing.
  - Discovery refuses an oversized configuration file instead of using its first part.
  - restore, restore_keys - the memory of a replay and of a key restore does not grow with each key.
  - restore_keys - list the deletions of a cluster with 500,000 leases, and match many patterns as fast as one.
  - Frequent lease revocations neither cost a replay its checkpoints, nor make a database look damaged.
  - status, check - report a member's failed disk instead of ending with ``Task failed``.
  - status, check - report a host whose etcd configuration cannot be read, and diagnose the others.
  - Scheduled backups, etcd_snapshot, etcd_backup and etcd_data_dir_snapshot fail if the snapshot lacks v2 keys, unless ``v2_keys`` is accepted.
  - etcd_snapshot_restore - refuse with ``leases_may_be_expired`` to restore keys with long leases unless ``min_lease_ttl`` is set.
  - A lease file that cannot be written gives ``path_unusable``.
  - Next steps omit a start or replay of destroyed data, and membership changes that ``etcd_member`` would refuse.
  - etcd_alarm, etcd_defrag, etcd_downgrade - fail if the membership lock keeps expiring, instead of retrying without end.
  - Fail if the etcd packages cannot be held.
  - migrate_tls - advise starting a stopped member, instead of a deployment that undoes the migration.
  - Refuse a plaintext deployment once all peers use TLS, and no longer advise it there. It stopped a member until the rollback, or added one that could not join.
  - Refuse a number as a name or a CA passphrase, because YAML may have changed it.
  - The role's results are no longer corrupted by a password that occurs in them, so it also accepts one that occurs in a member's name or URL.
  - etcd_backup - refuse with ``masked_result`` instead of storing a name or record in which Ansible has masked a password.
  - Backups that are uploaded to one directory in the same second do not overwrite each other.
  - restore - order the clusters in a directory by the record that each restore writes, instead of by clocks.
  - restore_keys - after ``allocation_conflict``, the printed command leaves out objects that would create an omitted claim anew.
  - restore_keys - refuse a list of patterns with ``unmatched_pattern`` if one of them matches no key.
  - restore_keys - wait up to three minutes until Kubernetes has reserved restored node ports and cluster IPs.
  - restore_keys - keep a lock or leader key that a client holds with another lease, even with ``keys_differ``.
  - etcd_data_dir_snapshot - give the snapshot the member's last Raft index, so that a replay skips no entry.
  - Clusters that share a backup directory do not hide each other's failures and newest backup.
  - Creating the CAs keeps an existing ``.gitignore``, and hides no other files from git.
  - The test bed's writer keeps writing when the cluster or the machine is slower than its rate.
