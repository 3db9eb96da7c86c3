# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The results of host_info and member_change, and the nested arguments of host_info and host_lease."""

from __future__ import annotations

import typing as t

from .discovery import Data
from .evidence import EvidenceData


class _CertificatePath(t.TypedDict):
    path: str


class RequiredCertificate(_CertificatePath, total=False):
    """The requirements for an installed certificate. It is due for renewal if it misses one."""

    names: list[str]
    # The default is 30.
    renew_before_days: float
    # The path of the matching private key.
    key: str
    # ECDSA or RSA.
    key_type: str
    # The PEM certificate of the issuer.
    ca: str
    # The user's own PEM certificate, which replaces the requirements for names, lifetime, key type and issuer.
    given: str
    # The SHA-256 checksum of its private key.
    given_key: str


class InspectedJob(t.TypedDict):
    """A scheduled job's timer file, and the directory of its status file."""

    name: str
    timer: str
    directory: str


class FlushPaths(t.TypedDict, total=False):
    """What to write to disk, so that it survives a power loss."""

    # Files and directories. For a missing one, its absence is written.
    paths: list[str]
    # Directories, each with everything in it.
    trees: list[str]


class DataDirData(t.TypedDict):
    path: str
    wal_dir: str
    # absent, empty (also after a failed first start), data, incomplete (a database or a WAL without the other), staged
    # (by an interrupted restore) or unreadable. `reason` explains the last three.
    state: str
    member_id: str | None
    cluster_id: str | None
    # Both are None while etcd runs. etcd before 3.6 has no storage version.
    storage_version: str | None
    cluster_version: str | None
    reason: str | None
    # How the database of a running member ends before its Raft snapshot, if it does.
    snapshot_gap: str | None


class Past(t.TypedDict):
    """The traces of an earlier deployment on a host: its directories, and whether they hold data."""

    # The member's settings, unit and certificate files that exist.
    files: list[str]
    unfinished: bool
    # The directories that the installed settings file names.
    data_dir: str | None
    wal_dir: str | None
    holds_data: bool
    holds_log: bool
    # None if they are unknown, as with a configuration file.
    process_data_dir: str | None
    process_wal_dir: str | None


class HostData(t.TypedDict):
    """A host's member name, URLs, data and service state, in the form that the planner takes as input."""

    name: str
    peer_urls: list[str]
    client_urls: list[str]
    data_dir: DataDirData
    running: bool
    # The environment variables that need a restart, and `etcd` if the binary was replaced. No bootstrap variables.
    outdated: list[str]
    # The old and the new value of each setting.
    changes: dict[str, list[str | None]]
    release: str | None
    past: Past
    # The settings of a new member, until it has been ready once.
    first_start: Data | None
    raft_files: Data | None


class _UnitFileFields(t.TypedDict, total=False):
    """The fields that a service has only if its unit has a file."""

    # The unit's hardening directives, without those of drop-ins.
    hardening: list[str]


class ServiceData(_UnitFileFields):
    """The state of a member's service, and the units that depend on it."""

    known: bool
    state: str
    masked: bool
    enabled: bool
    need_daemon_reload: bool
    # The active units that stop with the service, and those that a run has stopped so and not started again.
    dependents: list[str]
    dependents_recorded: bool
    # The QUORUM_ETCD_* variables of the process, which identify the unit and the CAs that it was started with.
    marks: dict[str, str]
    # Whether a restart would start what is running, so that a trial start could find nothing new. False if unknown.
    unchanged_since_start: bool
    # Whether systemd can filter system calls, which it cannot in an unprivileged container.
    sandboxing: bool


class Disk(t.TypedDict):
    """The space on a file system that holds a member's database or WAL, and whether it accepts writes."""

    path: str
    size: int | None
    free: int | None
    free_inodes: int | None
    read_only: bool
    # The name of the error of a test write, such as EIO, or ETIMEDOUT if it hangs. Check mode writes too.
    write_error: str | None
    # None if the database is on another file system.
    database_size: int | None
    leftovers: dict[str, int]
    # The bytes that etcd has preallocated for its next WAL file. None if the WAL is on another file system.
    wal_spare: int | None


class Trust(t.TypedDict):
    bundles: list[str]
    mark: str


class Installed(t.TypedDict):
    """Whether the service's user and group exist, and the installed packages that are not on hold."""

    user: bool
    group: bool
    not_held: list[str]
    # The path of the host's Python interpreter.
    python: str


class CertificateData(t.TypedDict):
    path: str
    # The reason for a renewal.
    due: str | None
    given: str | None
    # Whether it is readable, has not expired and matches its key.
    usable: bool


class ExpiringData(t.TypedDict):
    path: str
    ca: bool
    common_name: str
    # Negative once it has expired.
    days: int


class BackupSettings(t.TypedDict):
    """The settings with which a host's scheduled backup is installed."""

    recipients: list[str]
    copies_offsite: bool
    rehearses: bool
    # None if only the age limits the backups.
    keep: int | None
    keep_days: int
    owner: list[str]


class Timer(t.TypedDict):
    """The state of the systemd timer of a scheduled job."""

    # Only the backup timer has settings, and only if they can be read.
    settings: BackupSettings
    active: bool
    enabled: bool
    starts_member: bool
    working: bool


class Invocation(t.TypedDict):
    """The names of the files from which a playbook run loads variables, without their directories."""

    playbooks: list[str]
    # A directory ends with a slash.
    inventories: list[str]
    extra_files: list[str]


class Inputs(t.TypedDict):
    """The role variables that earlier runs have set, and the files that those runs loaded."""

    variables: list[str]
    # The variables whose value has replaced the inventory's, each with the number of its definitions there.
    overrides: dict[str, int]
    # The invocations that have each loaded all of the variables.
    invocations: list[Invocation]


class _LaterFields(t.TypedDict, total=False):
    """The fields that a host's history file may lack."""

    inputs: Inputs


class HistoryRecord(_LaterFields):
    """The content of a host's history file, which identifies its cluster and CAs, and those that they replaced."""

    name: str
    cluster_id: str
    replaced_ids: list[str]
    trusted_cas: list[str]
    incoming_cas: list[str]
    retired_cas: list[str]


class HostHistory(t.TypedDict):
    """The evidence on a host of which clusters it belongs or has belonged to."""

    record: HistoryRecord | None
    # The refusal, if the record cannot be read.
    error: Data | None
    unit_name: str | None
    set_aside_ids: list[str]
    revision: int | None
    compacted_revision: int | None
    # The voters that Raft's configuration has as learners, unless a snapshot or the WAL shows their promotion.
    lost_votes: list[str]
    # None if the newest Raft snapshot is unreadable, or the WAL is needed for `lost_votes` and is unreadable.
    snapshot_voters: list[str] | None


class HostState(t.TypedDict):
    """The fields that every inspection of a host returns."""

    host: HostData
    service: ServiceData
    disks: list[Disk]
    trust: Trust | None
    system: Installed
    version: str | None
    set_aside: list[str]
    # By path, and None if the file does not exist.
    files: dict[str, str | None]
    access: dict[str, str | None]
    contents: dict[str, str | None]
    certificates: list[CertificateData]
    expiring: list[ExpiringData]
    backups: Timer | None
    jobs: Data
    evidence: EvidenceData | None
    time: float


class Observed(HostState):
    """The state of a host as the role inspects it, which includes its history."""

    history: HostHistory
    # The step adds the controller's clock before and after an inspection with evidence.
    requested: list[float]


class ChangeData(t.TypedDict):
    """The staged and changed files of a member, as member_change returns them."""

    changed: bool
    pending: bool
    staged: dict[str, str]
    changed_paths: list[str]
