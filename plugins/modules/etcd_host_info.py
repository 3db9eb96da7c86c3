#!/usr/bin/python
# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

from __future__ import annotations

DOCUMENTATION = r"""
module: etcd_host_info
short_description: "Internal: Inspect the etcd data directory, service and binary of a host"
version_added: 0.1.0
description:
  - Identifies the member and cluster that a data directory belongs to by reading the start of the WAL. This works
    whether or not etcd is running, and requires no etcd binary.
  - Reports whether the service is running and which settings require a restart to take effect.
  - With O(raft_files=true), also reports snapshot and WAL content that would prevent another etcd version from
    starting.
  - Pass RV(host) to M(quorum.etcd.etcd_cluster_plan) in O(quorum.etcd.etcd_cluster_plan#module:hosts).
author:
  - The quorum.etcd founders (@quorum-etcd)
extends_documentation_fragment:
  - quorum.etcd._attributes
  - quorum.etcd._attributes.info_module
  - quorum.etcd._wal_dir
  - quorum.etcd._building_block
options:
  name:
    description:
      - Name of the host's member.
    type: str
    required: true
  peer_urls:
    description:
      - Peer URLs of the host's member.
    type: list
    elements: str
    required: true
  client_urls:
    description:
      - Client URLs that the member advertises.
    type: list
    elements: str
    default: []
  data_dir:
    description:
      - The data directory (C(--data-dir)).
    type: path
    required: true
  service:
    description:
      - Name of the systemd unit that runs etcd.
    type: str
    default: etcd
  supervisor:
    description:
      - What runs a member that another tool manages, as returned by M(quorum.etcd.member_discovery_info). It replaces
        O(service), and the member's settings are not compared.
    type: dict
    version_added: 0.2.0
    suboptions:
      kind:
        description:
          - The kind of supervisor.
        type: str
        required: true
        choices: [systemd, static_pod, none]
      name:
        description:
          - The name of the unit, or the path of the manifest.
        type: str
  replaced_settings:
    description:
      - The flags of another tool's unit that the role is about to replace. They are the old values in RV(host.changes).
      - If they have the same O(data_dir), they also take the place of O(settings_file) in RV(host.past).
    type: dict
    default: {}
    version_added: 0.2.0
  program:
    description:
      - Path to the etcd binary, or a name to search for in the standard directories.
    type: str
    default: etcd
  system_user:
    description:
      - The user that etcd runs as. RV(system.user) reports whether it exists.
    type: str
  system_group:
    description:
      - The group that etcd runs as. RV(system.group) reports whether it exists.
    type: str
  packages:
    description:
      - Distribution packages, in the format of M(ansible.builtin.apt). RV(system.not_held) lists those that the package
        manager may upgrade automatically.
    type: list
    elements: str
    default: []
  first_start_file:
    description:
      - The file with the C(ETCD_INITIAL_*) variables for the member's first start. The service deletes it when the
        member is ready.
    type: path
  settings_file:
    description:
      - Path to the service's environment file. The data directory configured in it is returned in
        RV(host.past.data_dir).
    type: path
  member_files:
    description:
      - Files whose presence indicates that the host was configured as a member, such as its settings, unit file and
        certificates.
    type: list
    elements: path
    default: []
  evidence:
    description:
      - What to examine for RV(evidence).
    type: dict
    version_added: 0.3.0
    suboptions:
      unit:
        description: The systemd unit whose journal is read.
        type: str
        default: ""
      manifest:
        description: The manifest of the static pod whose log is read.
        type: str
        default: ""
      log_files:
        description: The files to which etcd logs.
        type: list
        elements: str
        default: []
      listen_urls:
        description: The peer URLs on which the member is to listen.
        type: list
        elements: str
        default: []
      probe_urls:
        description: The peer URLs of the other members, to which the module connects.
        type: list
        elements: str
        default: []
      wal_span:
        description: Whether to find the entries that the WAL has without a gap, even if the member is running.
        type: bool
        default: false
        version_added: 0.4.0
      probe_files:
        description: The paths C(certificate), C(key) and C(ca_cert) for these connections.
        type: dict
        default: {}
      timeout:
        description: Seconds to wait for these connections.
        type: float
        default: 2.0
      certificates:
        description: The certificate files, each with the path of its key or V(null).
        type: dict
        default: {}
      clients_beside:
        description: A file beside which the client certificates of other tools are read too.
        type: str
        default: ""
  history_file:
    description:
      - Path to the record of the cluster's name, IDs and CAs. See RV(history).
    type: path
    version_added: 0.3.0
  unfinished_file:
    description:
      - Path to a marker file that exists from the start of the host's configuration until its member is ready.
    type: path
  environment:
    description:
      - The desired environment variables of the service. Differences from the running process are returned in
        RV(host.outdated).
    type: dict
    default: {}
  settings:
    description:
      - Additional desired settings, indexed by etcd flag name. For the comparison, they are converted to the
        environment variables that O(program) reads. See P(quorum.etcd.settings_as_environment#filter).
    type: dict
    default: {}
  files:
    description:
      - Files to return checksums for.
    type: list
    elements: path
    default: []
  directories:
    description:
      - Directories to return the owner, group and mode of.
    type: list
    elements: path
    default: []
    version_added: 0.2.0
  read:
    description:
      - Files to return the content of, such as certificates. The content appears in the task result, so do not list
        private keys.
    type: list
    elements: path
    default: []
  certificates:
    description:
      - Certificates to check for renewal. The results are returned in RV(certificates).
    type: list
    elements: dict
    default: []
    suboptions:
      path:
        description:
          - Path to the certificate in PEM format.
        type: path
        required: true
      names:
        description:
          - Host names and addresses for which the certificate must be valid.
        type: list
        elements: str
        default: []
      renew_before_days:
        description:
          - Renewal is due if the certificate expires within this number of days.
        type: float
        default: 30
      key:
        description:
          - Path to the private key. Renewal is due if the certificate does not match it.
        type: path
      key_type:
        description:
          - Renewal is due if the certificate has another type of key. Ignored with O(certificates[].given).
        type: str
        choices: [ECDSA, RSA]
        version_added: 0.3.0
      ca:
        description:
          - A CA certificate in PEM format. Renewal is due if the certificate was issued by a different CA.
        type: str
      given:
        description:
          - The user-provided certificate for this host, in PEM format. Renewal is due if the installed certificate
            differs.
          - If set, O(certificates[].names), O(certificates[].renew_before_days) and O(certificates[].ca) are ignored.
        type: str
      given_key:
        description:
          - The SHA-256 checksum of the private key for O(certificates[].given). Renewal is due if the installed key
            differs.
        type: str
  trust_files:
    description:
      - The CA bundles for clients and for peers, if something else maintains them. A process that was started with
        other CAs counts as outdated.
    type: list
    elements: path
    default: []
    version_added: 0.2.0
  raft_files:
    description:
      - Whether to read the Raft snapshots and the WAL for RV(host.raft_files). The run time grows with the number of
        WAL entries.
    type: bool
    default: false
  expiry_files:
    description:
      - Certificate and CA bundle files to check for expiry. The results are returned in RV(expiring).
    type: list
    elements: path
    default: []
  expires_within_days:
    description:
      - Report certificates that expire within this number of days in RV(expiring).
    type: float
    default: 30
  backup_timer:
    description:
      - Path to the timer unit file for scheduled backups. Their status is returned in RV(backups).
    type: path
  backup_dir:
    description:
      - The directory that contains the scheduled backups.
    type: path
    default: /var/backups/etcd
  jobs:
    description:
      - The role's other timers. Their status is returned in RV(jobs).
    type: list
    elements: dict
    default: []
    version_added: 0.2.0
    suboptions:
      name:
        description: The name of the job, V(maintain) or V(metrics).
        type: str
        required: true
      timer:
        description: Path to the timer unit file.
        type: path
        required: true
      directory:
        description: The directory that contains the job's status file.
        type: path
        required: true
seealso:
  - module: quorum.etcd.etcd_cluster_plan
"""

EXAMPLES = r"""
# Use the quorum.etcd.etcd_cluster role instead.
"""

RETURN = r"""
host:
  description: The host state, for use in O(quorum.etcd.etcd_cluster_plan#module:hosts).
  type: dict
  returned: success
  contains:
    name:
      description: The value of O(name).
      type: str
      returned: always
    peer_urls:
      description: The value of O(peer_urls).
      type: list
      elements: str
      returned: always
    client_urls:
      description: The value of O(client_urls).
      type: list
      elements: str
      returned: always
    data_dir:
      description: Information on the data directory.
      type: dict
      returned: always
      contains:
        path:
          description: The value of O(data_dir).
          type: str
          returned: always
        wal_dir:
          description: The WAL directory, which is O(wal_dir) or else C(member/wal) in the data directory.
          type: str
          returned: always
        state:
          description:
            - One of V(absent), V(empty), V(data), V(incomplete), V(staged) and V(unreadable).
            - V(staged) means that an interrupted restore has written new data, and no complete data is in place.
            - A failed first start leaves an empty data directory.
            - A database without its WAL is incomplete, and so is a log in O(wal_dir) without its database.
          type: str
          returned: always
        member_id:
          description: ID of the member to which the data belongs, in hexadecimal. V(null) if there is no data.
          type: str
          returned: always
        cluster_id:
          description: ID of the cluster to which the data belongs, in hexadecimal. V(null) if there is no data.
          type: str
          returned: always
        storage_version:
          description: The storage version in the database. V(null) while etcd runs, and for etcd before 3.6.
          type: str
          returned: always
        cluster_version:
          description: The cluster version in the database. V(null) while etcd runs.
          type: str
          returned: always
        reason:
          description: Why the data directory is incomplete, staged or unreadable. Otherwise V(null).
          type: str
          returned: always
    running:
      description: Whether the service is running.
      type: bool
      returned: always
    outdated:
      description:
        - Names of the environment variables that require a restart to take effect. The entry V(etcd) means that the
          binary was replaced after the process started.
        - Bootstrap variables are never listed.
      type: list
      elements: str
      returned: always
    changes:
      description: The old and the new value of each flag in which O(settings) differ from the current settings. V(null)
        means that the flag is not set.
      type: dict
      returned: always
      version_added: 0.2.0
    release:
      description: The etcd version of O(program). V(null) if the binary does not exist.
      type: str
      returned: always
    first_start:
      description: The member's bootstrap settings. V(null) before they are written and after the member first becomes
        ready.
      type: dict
      returned: always
      contains:
        initial_cluster:
          description: The value of C(ETCD_INITIAL_CLUSTER).
          type: str
          returned: always
        state:
          description: The value of C(ETCD_INITIAL_CLUSTER_STATE).
          type: str
          returned: always
    past:
      description: The host's previous member configuration.
      type: dict
      returned: always
      contains:
        files:
          description: The files in O(member_files) that exist.
          type: list
          elements: str
          returned: always
        data_dir:
          description: The data directory configured in O(settings_file), or V(null) if there is none.
          type: str
          returned: always
        process_data_dir:
          description: The data directory of the running process. V(null) if unknown, as with a configuration file.
          type: str
          returned: always
        holds_data:
          description: Whether RV(host.past.data_dir) is non-empty.
          type: bool
          returned: always
        wal_dir:
          description: The WAL directory configured in O(settings_file), by default C(member/wal) in the data directory.
            V(null) if unknown.
          type: str
          returned: always
        process_wal_dir:
          description: The WAL directory of the running process. V(null) if unknown.
          type: str
          returned: always
        holds_log:
          description: Whether there is a WAL in RV(host.past.wal_dir).
          type: bool
          returned: always
        unfinished:
          description: Whether O(unfinished_file) exists.
          type: bool
          returned: always
    raft_files:
      description: A summary of the Raft snapshots and the WAL. V(null) unless O(raft_files=true).
      type: dict
      returned: always
      contains:
        snapshot_index:
          description: Index of the newest snapshot that etcd would start from. V(0) when there is none.
          type: int
          returned: always
        last_v2_request_index:
          description:
            - Index of the last entry after that snapshot that etcd 3.7 cannot read. V(0) when there is none.
            - etcd up to 3.5 writes such entries at every start of a member. etcd 3.6 reads them; 3.7 may panic.
          type: int
          returned: always
        last_v2_read_index:
          description:
            - Index of the last v2 API read after that snapshot, or V(0) if there is none.
            - etcd 3.4 writes such an entry for every C(/health) request, and etcd 3.5 does so only with C(enable-v2).
              etcd 3.6 panics on these entries.
          type: int
          returned: always
        v2_keys:
          description:
            - The first five v2 store keys in the snapshot or WAL that prevent etcd 3.6 from starting.
            - For a request without a key, the request method is listed instead.
          type: list
          elements: str
          returned: always
        last_index:
          description: Index of the last WAL entry.
          type: int
          returned: always
        last_change_index:
          description: Index of the last membership change after that snapshot, or V(0) if there is none.
          type: int
          returned: always
        stored_index:
          description:
            - Index of the last entry applied to the database, or V(0) if unknown.
            - etcd 3.4 only updates this index when a key is written.
          type: int
          returned: always
        removed:
          description: IDs of the members that the database records as removed. etcd 3.6 and later reject these members.
          type: list
          elements: str
          returned: always
        reason:
          description: The error if the files cannot be read, otherwise V(null).
          type: str
          returned: always
service:
  description: The systemd unit.
  type: dict
  returned: success
  contains:
    known:
      description: Whether systemd has loaded the unit.
      type: bool
      returned: always
    masked:
      description: Whether the unit is masked, so that systemd does not start it.
      type: bool
      returned: always
      version_added: 0.3.0
    enabled:
      description: Whether the unit starts at boot.
      type: bool
      returned: always
    state:
      description: The unit state as reported by systemd.
      type: str
      returned: always
    need_daemon_reload:
      description: Whether the unit files have changed since systemd loaded them.
      type: bool
      returned: always
    unchanged_since_start:
      description:
        - Whether a restart would start what is running, so that a trial start could find nothing new.
        - The unit must be ready and use O(program), O(settings_file), O(system_user) and O(system_group). Its files,
          binary, account, TLS files, O(certificates) and O(expiry_files) must not have changed since the process
          started.
        - A deleted drop-in is detected only if it has set the command, the account or a setting of etcd.
        - The certificates must be valid, the listen addresses must exist, and the database must be within its quota.
        - It is V(false) if any of this cannot be determined, and always with O(supervisor).
      type: bool
      returned: always
      version_added: 0.2.0
    dependents:
      description: The active units that systemd stops together with the service, and those that a run has stopped so.
      type: list
      elements: str
      returned: always
      version_added: 0.2.0
    dependents_recorded:
      description: Whether a run has stopped the service and has not started its dependents again.
      type: bool
      returned: always
      version_added: 0.2.0
    hardening:
      description: The names of the sandbox directives in the unit file, without those of drop-ins.
      type: list
      elements: str
      returned: if the unit has a file in C(/etc/systemd/system)
      version_added: 0.5.0
    sandboxing:
      description: Whether systemd can filter a service's system calls. This is not possible in unprivileged containers.
      type: bool
      returned: always
    marks:
      description: The C(QUORUM_ETCD_*) environment variables of the process. They identify the unit and CA bundles that
        it was started with.
      type: dict
      returned: always
disks:
  description: The file system of the database, then that of the WAL if it is another one. Sizes are in bytes.
  type: list
  elements: dict
  returned: success
  version_added: 0.3.0
  contains:
    path:
      description: The data or WAL directory. If it does not exist, its nearest parent is measured.
      type: str
      returned: always
    size:
      description: The size of the file system. V(null) if it reports none.
      type: int
      returned: always
    free:
      description: The space that the owner of the database can use. V(null) if the file system reports no size.
      type: int
      returned: always
    free_inodes:
      description: The number of free inodes. V(null) if the file system does not count them.
      type: int
      returned: always
    read_only:
      description: Whether the file system is mounted read-only, or has become read-only after an error.
      type: bool
      returned: always
    write_error:
      description:
        - The error with which a test write has failed, such as V(EIO), or V(ETIMEDOUT) if it was not flushed within
          15 seconds. V(null) if it has succeeded.
        - The module writes 4 KiB to a file without a name, also in check mode.
      type: str
      returned: always
      version_added: 0.7.0
    database_size:
      description: The space that the database occupies. V(null) for the separate file system of the WAL.
      type: int
      returned: always
    leftovers:
      description: The sizes of the database copies of running or failed defragmentations, by path.
      type: dict
      returned: always
    wal_spare:
      description: The space that etcd has allocated for its next WAL file. V(null) if the WAL is elsewhere.
      type: int
      returned: always
trust:
  description: The certificates in each of O(trust_files), and their digest. V(null) without that option.
  type: dict
  returned: success
  version_added: 0.2.0
system:
  description: Accounts and packages of the host.
  type: dict
  returned: success
  contains:
    user:
      description: Whether O(system_user) exists.
      type: bool
      returned: always
    group:
      description: Whether O(system_group) exists.
      type: bool
      returned: always
    not_held:
      description: The O(packages) that are installed with C(dpkg) and not on hold. Always empty on hosts without
        C(dpkg).
      type: list
      elements: str
      returned: always
    python:
      description: Path to the Python interpreter that runs the module.
      type: str
      returned: always
version:
  description: The version of the etcd binary. V(null) if the binary does not exist.
  type: str
  returned: success
evidence:
  description:
    - The input of the role's diagnosis, such as the last fatal log line, recent crashes, certificate dates and
      unreachable peer ports. Its keys are not a stable interface. V(null) without O(evidence).
  type: dict
  returned: success
  version_added: 0.3.0
time:
  description: The host's time, in seconds since the epoch.
  type: float
  returned: success
  version_added: 0.3.0
history:
  description: What the host remembers about its cluster. V(null) without O(history_file).
  type: dict
  returned: success
  version_added: 0.3.0
  contains:
    record:
      description: The contents of O(history_file). V(null) if it does not exist or cannot be read.
      type: dict
      returned: success
      contains:
        name:
          description: The name of the cluster.
          type: str
          returned: success
        cluster_id:
          description: The ID of the cluster.
          type: str
          returned: success
        replaced_ids:
          description: The IDs of the clusters that it has replaced.
          type: list
          elements: str
          returned: success
        trusted_cas:
          description: The CAs in the bundles, each as the name of the bundle and the SHA-256 of its public key.
          type: list
          elements: str
          returned: success
        incoming_cas:
          description: The trusted CAs that an unfinished rotation has added.
          type: list
          elements: str
          returned: success
        retired_cas:
          description: The CAs that were trusted before.
          type: list
          elements: str
          returned: success
        inputs:
          description: The names of the role variables of the deployment, and the files from which they were loaded.
          type: dict
          returned: if they were recorded
          version_added: 0.4.0
    error:
      description: The C(code), C(message) and C(next_step) if the record cannot be read, otherwise V(null).
      type: dict
      returned: success
    unit_name:
      description: The cluster name in the role's unit. V(null) without that unit.
      type: str
      returned: success
    set_aside_ids:
      description: The IDs of the clusters whose data a restore has replaced on this host.
      type: list
      elements: str
      returned: success
    revision:
      description: The revision in the database. V(null) if it cannot be read.
      type: int
      returned: success
    compacted_revision:
      description: The revision of its last compaction. V(null) if it cannot be read.
      type: int
      returned: success
    lost_votes:
      description: The IDs of the members that the database lists as voting members, but as learners in Raft's
        configuration, unless the Raft snapshot or the WAL shows their promotion. etcd 3.7 does not keep that
        configuration up to date.
      type: list
      elements: str
      returned: success
      version_added: 0.5.0
    snapshot_voters:
      description: The IDs of the voters in the newest Raft snapshot; empty if there is none. V(null) if it is
        unreadable, or if the WAL is needed to check RV(history.lost_votes) and is unreadable.
      type: list
      elements: str
      returned: success
      version_added: 0.6.0
set_aside:
  description: The directories in which restores have kept the previous data.
  type: list
  elements: str
  returned: success
  version_added: 0.2.0
files:
  description: The SHA-256 checksums of O(files), by path. V(null) for a file that does not exist.
  type: dict
  returned: success
access:
  description: The owner, group and mode of O(files) and O(directories), by path. V(null) for one that does not exist.
  type: dict
  returned: success
  version_added: 0.2.0
contents:
  description: The contents of the files in O(read), by path. V(null) for a file that does not exist.
  type: dict
  returned: success
certificates:
  description: The certificates in O(certificates), in the same order.
  type: list
  elements: dict
  returned: success
  contains:
    path:
      description: Path to the certificate.
      type: str
      returned: always
    due:
      description: The reason why renewal is due, or V(null) if it is not.
      type: str
      returned: always
    given:
      description: The value of O(certificates[].given).
      type: str
      returned: always
    usable:
      description: Whether the certificate exists, is readable, has not expired and matches its key.
      type: bool
      returned: always
jobs:
  description:
    - The status of each of O(jobs), by name. V(null) if its timer does not exist.
    - It has the keys of RV(backups), the name of the C(unit), and the other fields of the job's status file.
  type: dict
  returned: success
  version_added: 0.2.0
backups:
  description: The status of scheduled backups. V(null) if O(backup_timer) does not exist.
  type: dict
  returned: success
  contains:
    active:
      description: Whether the timer is enabled and active with its current unit file.
      type: bool
      returned: always
    enabled:
      description: Whether the timer is enabled. It is active only while its member runs.
      type: bool
      returned: always
      version_added: 0.3.0
    starts_member:
      description: Whether starting the timer would start etcd, because it has C(BindsTo) on that unit.
      type: bool
      returned: always
      version_added: 0.3.0
    settings:
      description: What the timer does with each backup.
      type: dict
      returned: if the timer's settings can be read
      version_added: 0.5.0
      contains:
        recipients:
          description: The public keys for which off-site copies are encrypted.
          type: list
          elements: str
          returned: always
        copies_offsite:
          description: Whether it has an off-site command.
          type: bool
          returned: always
        rehearses:
          description: Whether it rehearses a restore.
          type: bool
          returned: always
        keep:
          description: The number of backups that it keeps.
          type: int
          returned: always
        keep_days:
          description: The age in days after which it deletes backups, or V(0).
          type: int
          returned: always
        owner:
          description: The peer addresses by which it finds its status file in a shared directory.
          type: list
          elements: str
          returned: always
    late:
      description: Whether a backup started but recorded no result within its timeout.
      type: bool
      returned: always
    working:
      description: Whether a backup was taken and the last one succeeded, including its rehearsal and off-site copy.
      type: bool
      returned: always
    error:
      description: Why the last backup failed, or why C(last_run.json) cannot be read. V(null) otherwise.
      type: str
      returned: always
    unreadable:
      description: V(true), because the result of the last run is unknown.
      type: bool
      returned: if C(last_run.json) cannot be read
      version_added: 0.5.0
    newest:
      description: The latest backup, or V(null) if there is none. See RV(quorum.etcd.etcd_snapshot#module:snapshot) for
        the structure.
      type: dict
      returned: always
    rehearsed:
      description: The time (C(at)) and the backup (C(path)) of the last successful restore rehearsal.
      type: dict
      returned: if a rehearsal has succeeded
    rehearsal_error:
      description: The error from the last rehearsal.
      type: str
      returned: if it failed
    offsite_error:
      description: The error from the last off-site command.
      type: str
      returned: if it failed
    damaged_members:
      description: Names of the members whose database the last backup found damaged.
      type: list
      elements: str
      returned: if there are any
    etcd_version:
      description: The etcd versions that the members ran at the last backup, such as V(3.6.18) or V(3.6.18 and 3.7.5).
      type: str
      returned: if they are known
      version_added: 0.7.0
expiring:
  description: The certificates in O(expiry_files) that expire within O(expires_within_days).
  type: list
  elements: dict
  returned: success
  contains:
    path:
      description: Path to the file.
      type: str
      returned: always
    ca:
      description: Whether it is a CA certificate.
      type: bool
      returned: always
    common_name:
      description: The common name in the certificate. Empty when it has none.
      type: str
      returned: always
    days:
      description: Whole days until it expires. Negative when it has expired.
      type: int
      returned: always
refusal:
  description:
    - The reason for the refusal. See RV(quorum.etcd.etcd_member#module:refusal) for the structure.
    - The code is V(disk_error) or V(disk_read_only).
  type: dict
  returned: when the member's files cannot be read, and their disk fails a test write
  version_added: 0.7.0
"""

from ansible_collections.quorum.etcd.plugins.module_utils._module import etcd_host_info


def main() -> None:
    etcd_host_info.main()


if __name__ == "__main__":
    main()
