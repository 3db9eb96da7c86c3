# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Lists, describes and adds to the backups on a host."""

from __future__ import annotations

import contextlib
import os
import typing as t

from .._core.backup.names import BackupName
from .._core.backup.offsite import unusable
from .._core.backup.snapshots import Snapshot, host_retention
from .._core.records.snapshots import Listing
from .._operations.archive.bucket_files import BucketFiles
from .._operations.archive.other_snapshots import best_snapshot
from .._operations.backup import catalog
from .._operations.backup.age import check_recipients
from .._operations.backup.backups import staging_file, store_snapshot
from .._operations.backup.offsite_check import offsite_problem
from .._operations.backup.recorded_retention import record_retention, set_by_timer
from .._operations.backup.snapshot_input import is_plain
from .._operations.backup.snapshot_records import SUFFIX, parse_members, record_warnings, remove_snapshot
from .._operations.backup.staging import copy_privately, give_to_owner
from .._operations.backup.verification import read_snapshot
from .._operations.cluster.exceptions import Refused
from .._operations.discovery.schedule import config_of_timer
from .._operations.host.atomic import flush
from .._operations.restore.contents import describe_snapshot
from .results import Outcome, Result
from .transfers import refusing_os_errors

if t.TYPE_CHECKING:
    from .._operations.restore.contents import Contents

_SEARCHED_LEVELS = 3


class _WithContents(Outcome, total=False):
    # Present with a snapshot.
    contents: Contents


class DescribedSnapshot(_WithContents):
    # None for a file that the controller must first decrypt or unpack.
    snapshot: Result | None


class Offsite(t.TypedDict):
    """The program and then the configuration files of the off-site command, and the account that runs it."""

    files: list[str]
    user: str
    group: str
    config_dir: str


def list_backups(*, directory: str = "", path: str = "", count_keys: bool = False) -> Listing:
    """Describes the backups in `directory` that have a record, the newest first, and the file at `path`.

    Counting keys reads the newest backups. If `path` is a directory, it also finds another tool's snapshot there.
    """
    listing = catalog.build_listing(directory, path, count_keys)
    if count_keys and os.path.isdir(path):
        listing["usable"] = best_snapshot(BucketFiles().add_tree(path, _SEARCHED_LEVELS).unknown)
    return listing


def describe(*, path: str) -> DescribedSnapshot:
    """Verifies and describes a snapshot. Raises Refused."""
    with refusing_os_errors(path):
        if not is_plain(path):
            return {"snapshot": None}
        snapshot = read_snapshot(path, counts_keys=True)
        return t.cast(DescribedSnapshot, {**describe_snapshot(snapshot), "warnings": record_warnings(snapshot)})


def store_replay(
    *, path: str, directory: str, record: t.Mapping[str, t.Any], is_temporary: bool = False, check_mode: bool = False
) -> Outcome:
    """Copies the snapshot from a WAL replay to the backup directory, unless a backup there has its checksum.

    `record` has fields of the snapshot's description, and its ReplayOrigin as `replay`. A temporary file is linked
    instead. Raises Refused.
    """
    with refusing_os_errors(path):
        if any(backup.record.sha256 == record["sha256"] for backup in catalog.all_backups(directory)):
            return {}
        if not check_mode:
            _store(path, directory, dict(record), is_temporary)
    return {"changed": True, "diff": {"before": "", "after": f"the replayed snapshot in {directory}\n"}}


def remove_replay(*, directory: str, sha256: str, check_mode: bool = False) -> Outcome:
    """Deletes the result of a WAL replay with this checksum from the backup directory, if any. Raises Refused."""
    with refusing_os_errors(directory):
        paths = [saved["path"] for saved in catalog.saved_replays(directory) if saved["sha256"] == sha256]
        if not check_mode:
            for path in paths:
                remove_snapshot(path)
    return {"changed": bool(paths)}


def _store(source: str, directory: str, record: Result, may_link: bool) -> None:
    # The timer must be able to read the files, so they get the owner of the directory, or else that of the data.
    owner_reference = directory if os.path.isdir(directory) else os.path.dirname(source)
    replay = record.pop("replay")
    record["members"] = parse_members(record["members"])
    extension = catalog.replay_extension(replay, record["sha256"])
    with contextlib.suppress(FileExistsError):
        os.makedirs(os.path.dirname(directory.rstrip("/")), 0o755)
    # The reserve for etcd's growth must not prevent a restore.
    with staging_file(directory, record["size"], keeps_reserve=False) as staging:
        copy_privately(source, staging, may_link)
        name = BackupName(record["taken_at"].replace(":", "-"))
        stored = store_snapshot(Snapshot(staging, **record), directory, extension, name, replay=replay)
    record_path = stored.path + SUFFIX
    for path in (directory, stored.path, record_path):
        give_to_owner(path, owner_reference)
    flush(stored.path, record_path)


def record_timer_retention(*, timer_file: str, check_mode: bool = False) -> Outcome:
    """Records the retention that a backup timer is installed with in its directory, unless that is the default.

    The job does so too, but it may not have run yet, or be of an earlier release. Raises Refused.
    """
    config = config_of_timer(timer_file) or {}
    limits = config.get("keep"), config.get("keep_days") or None
    directory = config.get("directory", "")
    if any(limits) and os.path.isdir(directory) and not check_mode:
        with refusing_os_errors(directory):
            record_retention(directory, set_by_timer(config.get("data_dir", "")), host_retention(*limits))
    return {}


def check_upload(*, host: str, recipients: t.Sequence[str] = (), offsite: Offsite | None = None) -> Outcome:
    """Raises Refused unless `age` can encrypt for any `recipients`, and the files in any `offsite` are usable.

    `host` is the inventory name of this host, for the refusals.
    """
    if recipients:
        check_recipients(recipients, host)
    if offsite:
        with refusing_os_errors(offsite["files"][0]):
            problem = offsite_problem(**offsite)
        if problem:
            raise Refused(unusable(host, problem, offsite["user"], offsite["group"]))
    return {}
