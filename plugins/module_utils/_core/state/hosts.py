# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Observed host state: data directory, etcd process and initial cluster configuration."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass, field

from .cluster_name import is_same_name

# Data directory states.
ABSENT = "absent"
EMPTY = "empty"
DATA = "data"
INCOMPLETE = "incomplete"
UNREADABLE = "unreadable"
# No complete data is in place, and a restore has staged new data.
STAGED = "staged"

NEW = "new"


@dataclass(frozen=True)
class DataDir:
    """The state of a data directory. The IDs come from its WAL.

    INCOMPLETE means a WAL without a database, or the reverse. `reason` explains INCOMPLETE and UNREADABLE. `wal_dir`
    may be inside or outside `path`. `storage_version` and `cluster_version` (such as 3.6.0) come from the database and
    are empty if unknown, for example while etcd is running.
    """

    state: str
    member_id: int = 0
    cluster_id: int = 0
    reason: str = ""
    path: str = ""
    wal_dir: str = ""
    storage_version: str = ""
    cluster_version: str = ""

    @property
    def is_vacant(self) -> bool:
        """Whether etcd would start here as a new member."""
        return self.state in (ABSENT, EMPTY)


@dataclass(frozen=True)
class RaftFiles:
    """A summary of a member's raft snapshots and WAL.

    The files are read while the member runs, so the values may be stale. Indexes are raft indexes; 0 means none.

    snapshot_index: the latest snapshot that etcd would start from.
    last_v2_request_index: the last entry after the snapshot that etcd 3.7 cannot read (etcd 3.7.3
        server/etcdserver/server.go applyEntryNormal). etcd up to 3.5 writes one at every start.
    last_v2_read_index: the last v2 API read after the snapshot, on which 3.6 panics. 3.4 writes one for every /health
        request.
    v2_keys: the first few v2 keys in the snapshot or WAL. They prevent 3.6 from starting.
    last_index: the last entry.
    last_change_index: the last membership change after the snapshot.
    stored_index: the last entry applied to the database.
    removed: the member IDs that the database marks as removed.
    reason: the error, if the files cannot be read.
    """

    snapshot_index: int = 0
    last_v2_request_index: int = 0
    last_v2_read_index: int = 0
    v2_keys: tuple[str, ...] = ()
    last_index: int = 0
    last_change_index: int = 0
    stored_index: int = 0
    removed: tuple[int, ...] = ()
    reason: str = ""


@dataclass(frozen=True)
class InitialClusterConfig:
    """The initial cluster settings of a member that has not become ready since they were written."""

    initial_cluster: str
    state: str


@dataclass(frozen=True)
class PriorConfig:
    """Evidence that a host was previously configured as a member.

    files: the existing configuration, unit and certificate files.
    data_dir, wal_dir: the configured directories; empty if unknown.
    process_data_dir, process_wal_dir: the directories that the running process uses; empty if unknown.
    holds_data, holds_log: whether `data_dir` is non-empty, and whether `wal_dir` contains a WAL.
    is_unfinished: the host has yet to join or rejoin, so it is not expected to have data.
    """

    files: tuple[str, ...] = ()
    data_dir: str = ""
    process_data_dir: str = ""
    holds_data: bool = False
    wal_dir: str = ""
    process_wal_dir: str = ""
    holds_log: bool = False
    is_unfinished: bool = False


class SettingChange(t.NamedTuple):
    """The old and the new value of an etcd flag. None means that the flag is not set."""

    flag: str
    old: str | None
    new: str | None


@dataclass(frozen=True)
class Host:
    """An observed host, with the name and normalised peer URLs that its member should have.

    is_running: whether the service has a process, other than an attempt of a restart loop.
    outdated: the settings that need a restart to take effect.
    changes: the settings that the next start changes.
    notes: what else changes on the host when its member is stopped or started.
    raft_files: None if they were not read.
    release: the version of the installed binary, which may differ from the running one; empty if none is installed.
    """

    name: str
    peer_urls: tuple[str, ...]
    data_dir: DataDir = field(default_factory=lambda: DataDir(ABSENT))
    is_running: bool = False
    outdated: tuple[str, ...] = ()
    first_start: InitialClusterConfig | None = None
    past: PriorConfig = field(default_factory=PriorConfig)
    raft_files: RaftFiles | None = None
    release: str = ""
    changes: tuple[SettingChange, ...] = ()
    notes: tuple[str, ...] = ()

    @property
    def awaits_first_start(self) -> bool:
        """Whether the host was configured as a new member and has not become ready since."""
        return self.past.is_unfinished or self.first_start is not None

    @property
    def has_lost_data(self) -> bool:
        """Whether the host was a member and some or all of its data is missing, as with a lost or unmounted disk."""
        if self.awaits_first_start:
            return False
        return self.data_dir.state == INCOMPLETE or (self.data_dir.is_vacant and bool(self.past.files))


@dataclass(frozen=True)
class Overrides:
    """Destructive or risky actions that the user has allowed.

    accept: refusal codes to override.
    rebuild: the host whose member is removed, even if healthy, and rejoins without its data.
    forget: confirms that the cluster's data may be lost; must equal `cluster_name`.
    ca_dir: the directory of the cluster's private CAs; empty if there are none yet.
    """

    remove_unlisted: bool = False
    wipe_stale_data: bool = False
    accept: frozenset[str] = field(default_factory=frozenset)
    rebuild: str = ""
    forget: str = ""
    cluster_name: str = ""
    ca_dir: str = ""

    @property
    def confirms_loss(self) -> bool:
        """Whether the user has confirmed the loss of the data, by setting `forget` to the cluster's name."""
        return bool(self.forget) and is_same_name(self.forget, self.cluster_name)

    def may_wipe(self, host: Host) -> bool:
        return self.wipe_stale_data or host.name == self.rebuild
