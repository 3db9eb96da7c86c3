# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Backup directories: timestamped snapshot files and their retention."""

from __future__ import annotations

import contextlib
import functools
import glob
import hashlib
import itertools
import os
import re
import shutil
import socket
import tempfile
import time
import typing as t

from ..._core.backup.names import CONTROLLER, PLAIN_EXTENSION, BackupName, short_name, taker_name
from ..._core.backup.snapshot_refusals import unusable_path
from ..._core.backup.snapshots import SECONDS_PER_DAY, Retention, Snapshot, StoredSnapshot, expired_snapshots
from ..._core.state.model import hex_id
from ..._formats.bbolt.database import InvalidDatabase
from ..._formats.bbolt.key_history import histories_differ
from ..cluster.exceptions import Refused
from ..data.database_file import read_database_file
from ..host.atomic import flush, remove, remove_tree, rename
from . import catalog
from .age import is_encrypted
from .disk_space import require_disk_space
from .recorded_retention import set_by_task, try_to_record
from .room import require_backup_space
from .snapshot_records import (
    SUFFIX,
    differs_from_record,
    list_abandoned,
    mismatch_warning,
    record_warnings,
    remove_snapshot,
    require_replaceable,
    time_text,
    write_record,
)
from .verification import path_error, read_copy, read_snapshot

# The name of a snapshot during its transfer.
STAGING_NAME = "etcd-backup.db"
_STAGING_PREFIX = ".arriving-"
_METADATA_FIELDS = ("hash", "cluster_id", "member", "taken_at", "is_stale")
_SHA256 = re.compile("[0-9a-f]{64}")


@contextlib.contextmanager
def staging_file(directory: str, size: int, keeps_reserve: bool = True) -> t.Iterator[str]:
    """Yields a hidden temporary path for an unverified file of `size` bytes.

    Raises Refused if disk space is insufficient, and OSError. `keeps_reserve` is for a file that stays as a backup.
    """
    os.makedirs(directory, mode=0o700, exist_ok=True)
    remove_leftovers(os.path.join(directory, f"{_STAGING_PREFIX}*"))
    require_space = require_backup_space if keeps_reserve and size else require_disk_space
    require_space(os.path.join(directory, STAGING_NAME), size)
    staging = tempfile.mkdtemp(prefix=_STAGING_PREFIX, dir=directory)
    try:
        yield os.path.join(staging, STAGING_NAME)
    finally:
        with contextlib.suppress(OSError):
            remove_tree(staging)


@contextlib.contextmanager
def staged_replacement(path: str) -> t.Iterator[str]:
    """Yields a temporary path whose file replaces `path` if the block succeeds. Raises Refused."""
    require_replaceable(path)
    directory = os.path.dirname(path)
    if os.path.isdir(path) or not os.path.isdir(directory):
        step = "Name a file, and create its directory first."
        raise Refused(unusable_path(path, "it is not a file in an existing directory", step))
    try:
        with staging_file(directory, 0) as candidate:
            yield candidate
            rename(candidate, path)
    except OSError as error:
        raise path_error(path, error) from error


def remove_leftovers(pattern: str) -> None:
    """Removes the staging directories of killed runs: those that match the pattern and were unused for a day."""
    for path in glob.glob(os.path.join(pattern, f"{STAGING_NAME}*")):
        with contextlib.suppress(FileNotFoundError):
            if time.time() - os.path.getmtime(path) > SECONDS_PER_DAY:
                shutil.rmtree(os.path.dirname(path), ignore_errors=True)


def staging_path(directory: str) -> str:
    """Returns the path to which a scheduled backup is written before it gets its timestamped name.

    Avoids files that an interrupted run of a newer release has left.
    """
    for number in itertools.count(1):
        name = STAGING_NAME if number == 1 else f"{STAGING_NAME}.{number}"
        path = os.path.join(directory, name)
        with contextlib.suppress(Refused):
            require_replaceable(path)
            break
    return path


def verify_fetched(fetched: str, metadata: t.Mapping[str, t.Any]) -> Snapshot:
    """Requires a fetched file to be the snapshot that its host has verified and described. Raises Refused, OSError.

    Ansible masks a password wherever it occurs in the host's result. If that affects the SHA-256 or the number of
    keys, the file is verified in full instead.
    """
    os.chmod(fetched, 0o600)
    if _SHA256.fullmatch(metadata["sha256"]) and isinstance(metadata["keys"], int):
        snapshot = read_copy(fetched, metadata["sha256"])._replace(keys=metadata["keys"])
    else:
        snapshot = read_snapshot(fetched)
    return snapshot._replace(**{name: metadata[name] for name in _METADATA_FIELDS})


def name_backup(snapshot: Snapshot, directory: str, taker: str = "") -> BackupName:
    """Returns the name for a plain snapshot in a backup directory. By default, this machine counts as the `taker`."""
    content = read_database_file(snapshot.path)
    # Some file systems do not allow colons.
    name = BackupName((snapshot.taken_at or "").replace(":", "-"))
    if not (content and snapshot.cluster_id):
        return name
    senders = (member.member_id for member in snapshot.members or () if member.name == snapshot.member)
    return name._replace(
        cluster_id=snapshot.cluster_id,
        member_id=hex_id(next(senders, 0)),
        term=content.known_term,
        raft_index=content.consistent_index or 0,
        revision=snapshot.revision or 0,
        auth_revision=content.auth_revision or 0,
        taker=taker or taker_name(CONTROLLER, location_digest(directory)),
        is_stale=bool(snapshot.is_stale),
    )


def location_digest(directory: str) -> str:
    return hashlib.sha256(os.fsencode(f"{socket.gethostname()}:{directory}")).hexdigest()


def store_snapshot(
    snapshot: Snapshot,
    directory: str,
    extension: str = PLAIN_EXTENSION,
    name: BackupName | None = None,
    **details: t.Any,
) -> Snapshot:
    """Moves a snapshot to its name in a backup directory on the same file system. Raises OSError."""
    flush(snapshot.path)
    placed = snapshot._replace(path=_reserve_path(directory, name or name_backup(snapshot, directory), extension))
    try:
        write_record(placed, **details)
        os.rename(snapshot.path, placed.path)
    except OSError:
        os.unlink(placed.path + SUFFIX)
        raise
    flush(placed.path)
    remove(snapshot.path + SUFFIX)
    return placed


def _reserve_path(directory: str, name: BackupName, extension: str) -> str:
    """Reserves a backup's path by creating its record file.

    A number follows the time if the cluster has another backup from the same second.
    """
    records = [file for file in os.listdir(directory) if file.endswith(extension + SUFFIX)]
    time_part = name.time.partition("_")[0]
    for number in itertools.count(2):
        path = os.path.join(directory, name.stem + extension)
        if not any(record.startswith(f"{short_name(name.stem)}.") for record in records):
            with contextlib.suppress(FileExistsError):
                os.close(os.open(path + SUFFIX, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600))
                break
        name = name._replace(time=f"{time_part}_{number}")
    return path


def rehearsal_status(path: str, error: str | None) -> dict[str, t.Any]:
    """Returns the fields of the status file for a trial restore that has just ended.

    A failure leaves the field with the last success as it is.
    """
    if error:
        return {"rehearsal_error": f"{path}: {error}"}
    return {"rehearsal_error": None, "rehearsed": {"at": time_text(time.time()), "path": path}}


class Pruned(t.NamedTuple):
    """The result of applying retention: the paths of the removed files, and warnings about unusable records."""

    removed: list[str]
    warnings: list[str]


def remove_outdated(
    path: str, cluster_id: str | None, revision: int | None, retention: Retention, check_mode: bool = False
) -> Pruned:
    """Applies the retention of a task, and records it for any timer that uses the directory. Raises Refused."""
    removed, warnings = prune(path, cluster_id, revision, retention, check_mode)
    if cluster_id and retention != Retention() and not check_mode:
        warnings += try_to_record(os.path.dirname(path), set_by_task(cluster_id), retention)
    return Pruned(removed, warnings)


def prune(
    path: str, cluster_id: str | None, revision: int | None, retention: Retention, check_mode: bool = False
) -> Pruned:
    """Deletes the expired backups and abandoned partial files beside the verified snapshot at `path`, which stays.

    Does nothing if `retention` sets no limit. Raises Refused.
    """
    if retention == Retention():
        return Pruned([], [])
    newest = StoredSnapshot(path, cluster_id or "", 0, revision)
    try:
        expired, mismatched = find_expired(newest, retention)
        paths = [*expired, *list_abandoned(path)]
        if not check_mode:
            for outdated in paths:
                remove_snapshot(outdated)
        other_files = (recorded for recorded in catalog.recorded_files(os.path.dirname(path)) if recorded != path)
        return Pruned(paths, [*map(mismatch_warning, mismatched), *record_warnings(*other_files)])
    except OSError as error:
        raise path_error(path, error) from error


def find_expired(newest: StoredSnapshot, retention: Retention) -> tuple[tuple[str, ...], list[str]]:
    """Returns the snapshots to remove, and those that were left out because they differ from their records.

    Only files that the result depends on are hashed: those to be removed, and those that indicate a rebuilt cluster.
    """
    now = time.time()
    stored = [
        StoredSnapshot(
            path,
            record.cluster_id or "",
            now - taken,
            record.revision,
            written,
            day=taken // SECONDS_PER_DAY,
            is_stale=bool(record.is_stale),
        )
        for path, record, taken, written in catalog.taken_backups(os.path.dirname(newest.path))
    ]
    is_mismatched = functools.lru_cache(maxsize=None)(differs_from_record)
    mismatched: list[str] = []
    rebuild_evidence: list[str] = []

    def note_divergence(older: str, newer: str) -> bool:
        if not _have_diverged(older, newer):
            return False
        rebuild_evidence.extend((older, newer))
        return True

    # Leaving a file out can change which others expire, so repeat until no further file is left out.
    while True:
        candidates = [snapshot for snapshot in stored if snapshot.path not in mismatched]
        expired = expired_snapshots(candidates, newest, retention, note_divergence)
        to_verify = {*expired, *rebuild_evidence} - {newest.path, *mismatched}
        newly_mismatched = sorted(filter(is_mismatched, to_verify))
        if not newly_mismatched:
            return expired, mismatched
        mismatched += newly_mismatched


def _have_diverged(older: str, newer: str) -> bool:
    """Returns whether two snapshot files have different histories, as after a rebuild; False if one is encrypted."""
    if is_encrypted(older) or is_encrypted(newer):
        return False
    try:
        with open(older, "rb") as old, open(newer, "rb") as new:
            return histories_differ(
                lambda position, size: os.pread(old.fileno(), size, position),
                lambda position, size: os.pread(new.fileno(), size, position),
            )
    except FileNotFoundError:
        # Check mode has taken no snapshot, or another task has pruned one.
        return False
    except (InvalidDatabase, ValueError):
        # A damaged file may hide a rebuild, so the older backups stay.
        return True
