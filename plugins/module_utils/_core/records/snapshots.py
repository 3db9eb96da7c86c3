# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of the modules that save, restore and recover data."""

from __future__ import annotations

import typing as t


class SnapshotData(t.TypedDict):
    path: str
    size: int
    sha256: str
    revision: int
    compacted_revision: int | None
    cluster_id: str | None
    taken_at: str | None
    is_stale: bool | None
    authentication: bool
    members: list[ListedMember] | None


class BackupData(t.TypedDict):
    """The result of etcd_snapshot and etcd_backup."""

    changed: bool
    snapshot: SnapshotData
    rehearsed: bool
    removed: list[str]


class HostFile(t.TypedDict):
    """A file on a host. If `is_temporary`, this run has created it, and deletes it at the end."""

    host: str
    path: str
    is_temporary: bool


class LeaseGroup(t.TypedDict):
    """The number of keys in a snapshot whose leases have one TTL."""

    ttl: int
    key_count: int


class DataTimes(t.TypedDict):
    """The Unix times from which the age of restored data follows."""

    # A time at which the data is known to have been current.
    current_at: float | None
    # When the data's file was written, if the data may have been current for longer than is known.
    written_at: float | None


class ContentsData(DataTimes):
    """The facts that were read from the snapshot to restore, and the location of its file."""

    time: str
    # The time of the file.
    modified: str
    key_count: int | None
    raft_index: int
    term: int
    auth_revision: int
    # As in a KnownState.
    put_digests: t.Sequence[t.Sequence[int]]
    # The record of the restore that has created the snapshot's cluster, or empty.
    origin: str
    leases: list[LeaseGroup]
    # The size that etcd compares with its quota.
    database_size: int
    # One of the constants in restore_password.
    root_login: str
    # The file on the controller, which may be temporary or an archive. It is empty while only a host has the snapshot.
    file: str
    on_host: HostFile | None
    # Text to show in the plan.
    notes: str


class ReplayOrigin(t.TypedDict):
    """The inputs of a WAL replay: the checksum of the backup, and the value of etcd_cluster_restore_until."""

    sha256: str
    until: str


class ListedMember(t.TypedDict):
    id: str
    peer_urls: list[str]


class ListedBackup(t.TypedDict):
    path: str
    size: int
    sha256: str
    taken_at: str
    cluster_id: str | None
    revision: int | None
    raft_index: int | None
    key_count: int | None
    members: list[ListedMember]
    is_encrypted: bool
    replay: ReplayOrigin | None


class FoundFile(t.TypedDict):
    """A requested backup file that exists on a host."""

    size: int
    modified: float
    # The content of the file's record, or empty.
    record: str
    is_replayed: bool


class UsableSnapshot(t.TypedDict):
    """An intact snapshot that another tool has taken."""

    path: str
    revision: int


class _InDirectory(t.TypedDict, total=False):
    # The best file in the requested path, if that is a directory and was searched.
    usable: UsableSnapshot | None


class Listing(_InDirectory):
    """The backups in a directory, as member_backups returns them. `problem` says why the directory cannot be read."""

    backups: list[ListedBackup]
    problem: str
    file: FoundFile | None


class LogData(t.TypedDict):
    """A WAL on a host. `suffix` is empty unless a restore has set it aside. Unknown numbers are 0."""

    directory: str
    suffix: str
    cluster_id: str | None
    member_id: str | None
    voters: list[str]
    last_term: int
    last_index: int
    commit: int
    in_use: bool
    # The Unix time at which its last segment was modified.
    modified: float
    # The fields of the database's Checkpoint, if it is readable.
    checkpoint: dict[str, t.Any] | None
    # As in a KnownState, for the first puts of a cluster.
    put_digests: t.Sequence[t.Sequence[int]]


class MomentData(t.TypedDict):
    """The position of a point in time in the archived WAL.

    `index` is the last entry before that time. The entries up to `next_index` were acknowledged after
    `uncertain_since`.
    """

    index: int
    next_index: int
    uncertain_since: float


class ArchiveData(t.TypedDict):
    """A summary of the increments (files of archived WAL entries) that continue a backup.

    Without any, `last_index` is that of the backup, and the times are 0.
    """

    # The checksum of the bundle.
    sha256: str
    # Whether a member of the backup has saved any of the increments beside it, even for another backup.
    is_related: bool
    count: int
    directories: list[str]
    last_index: int
    last_digest: str
    # The term and the revision at `last_index`, or 0 if unknown.
    last_term: int
    revision: int
    # A Unix time at which the cluster had no later write than the target, or 0 if no increment is needed for that.
    current_at: float
    begins_at: float
    ends_at: float
    clock_stepped_back: bool
    moment: MomentData | None
    # Why the increments up to `known_index` cannot be reached.
    gap: str
    known_index: int
    # Whether the gap is a fork after which the increments may be of an abandoned history.
    is_ambiguous: bool
    # A description of both histories, if the increments have forked and show which one the cluster has continued.
    fork: str


class Bundle(t.TypedDict):
    """A temporary file with the archived WAL entries to replay. `file` is its path on the controller, or empty."""

    archive: ArchiveData
    file: str
    copies: list[HostFile]


class SavedReplay(t.TypedDict):
    """A snapshot that a WAL replay has produced in a backup directory. The file at `path` may have been deleted."""

    path: str
    sha256: str
    replay: ReplayOrigin


class RestoreRecord(t.TypedDict):
    """A past restore: the new cluster's ID, its snapshot's checksum, and the inputs of the WAL replay, if any."""

    cluster_id: str
    sha256: str
    replay: ReplayOrigin | None
    # The last replayed entry, or 0 if unknown.
    last_index: int


class EarlierRestores(t.TypedDict):
    """The records and replayed snapshots that restores have left on a host.

    `initial_revision` is that of the last restore.
    """

    records: list[RestoreRecord]
    saved: list[SavedReplay]
    initial_revision: int | None


class Logs(t.TypedDict):
    """The WALs on a host, the traces of earlier restores, and the fields of each KnownState in its other files."""

    logs: list[LogData]
    states: list[dict[str, t.Any]]
    earlier: EarlierRestores


class ReplayData(t.TypedDict):
    """A completed replay of WAL entries onto a backup. `host` keeps the resulting snapshot."""

    host: str
    origin: ReplayOrigin
    last_index: int
    # Whether and how far the result was compared with the original cluster, as a sentence. Empty for a resumed restore.
    verification: str
    # The checksum of the result that this run had staged before the members stopped, or empty.
    replaces: str


class SelectionData(t.TypedDict):
    """What the controller's files around a backup show. `reason` says why it was selected from a directory."""

    bundle: Bundle | None
    reason: str
    is_directory: bool
    # The label with which the user has named one of a directory's clusters, or empty.
    label: str
    # The fields of each KnownState that the files show.
    states: list[dict[str, t.Any]]
    # The paths of those states that the directory's listing has under another label.
    others: list[str]


class SourceData(t.TypedDict):
    """The origin of the snapshot to restore. `host` is empty for a file on the controller."""

    host: str
    is_encrypted: bool
    # Whether a new snapshot of the running cluster stands in for a saved history that cannot be decrypted.
    is_live: bool
    # None if a host has the backup.
    selection: SelectionData | None
    # Present only while the replay waits for etcd to be installed.
    bundle: Bundle | None
    replay: ReplayData | None
    # The description from before the replay. Present only while the members' WALs must be read again after their stop.
    backup: dict[str, t.Any]


class StoredMemberData(t.TypedDict):
    id: str
    name: str


class Restored(t.TypedDict):
    """The identity and revision of a restored data directory, as etcd_snapshot_restore returns them."""

    cluster_id: str
    member: StoredMemberData
    members: list[StoredMemberData]
    revision: int
    snapshot_revision: int | None
    authentication: bool | None
    root_password_replaced: bool
    was_in_place: bool
    kept: list[str]


class LoggedMember(t.TypedDict):
    id: str
    name: str
    peer_urls: list[str]


class DirectoryData(t.TypedDict):
    """The cluster ID, revision and members in a data directory, as etcd_data_dir_info returns them."""

    cluster_id: str
    revision: int
    last_index: int | None
    members: list[LoggedMember] | None
    members_at_last_index: list[LoggedMember] | None
    stored_members: list[StoredMemberData]
    stored_removed: list[str]
    auth_enabled: bool | None
    damaged: list[str]


class DataDirInfo(t.TypedDict):
    directory: DirectoryData


class RecoveryData(t.TypedDict):
    """The plan for a cluster that has lost quorum, as recovery_plan returns it."""

    action: str
    survivor: str
    database_only: bool
    # The old cluster's members that are on no reachable host. None if an earlier run has replaced the old data.
    lost_members: list[str] | None
