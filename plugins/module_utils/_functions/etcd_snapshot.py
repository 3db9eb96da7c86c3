# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_snapshot: takes and verifies snapshots."""

from __future__ import annotations

import contextlib
import os
import typing as t

from .._client.errors import EtcdError
from .._core.backup.snapshot_refusals import without_quorum
from .._core.backup.snapshots import Retention, Snapshot
from .._core.refusals.refusal import V2_KEYS, Refusal
from .._core.state.model import hex_id
from .._operations.backup.backups import remove_outdated
from .._operations.backup.set_aside import SetAside, aside_path, setting_aside
from .._operations.backup.snapshot import SnapshotResult, take_snapshot
from .._operations.backup.snapshot_input import open_snapshot
from .._operations.backup.snapshot_records import PARTIAL_SUFFIX, SUFFIX, record_warnings, snapshot_data
from .._operations.backup.snapshot_source import is_of_cluster
from .._operations.backup.verification import path_error, read_snapshot
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.host.atomic import flush
from .._operations.restore.rehearsal import rehearse
from .connection import connection_of
from .failures import failure_result
from .results import Outcome

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions
    from .results import Result


class ProvidedSnapshot(Outcome, SetAside):
    """The fields that the role reads as BackupData, except that check mode may have no snapshot to describe."""

    snapshot: Result | None
    rehearsed: bool
    damaged_members: list[str]
    removed: list[str]
    # Of the download. None without one.
    seconds: float | None
    bytes_per_second: int | None


def provide_snapshot(
    *,
    dest: str,
    connection: ConnectionOptions,
    state: str = "present",
    force: bool = False,
    keep: int | None = None,
    keep_days: float | None = None,
    rehearse_with: str = "",
    max_size: int | None = None,
    skip_hash_check: bool = False,
    stall_timeout: float = 60.0,
    accept: t.Sequence[str] = (),
    check_mode: bool = False,
) -> ProvidedSnapshot:
    """Takes a snapshot, or verifies the existing one if it is of this cluster. Then deletes outdated snapshots.

    Raises Refused, EtcdError, InvalidEndpoint.
    """
    path = os.path.abspath(dest)
    existed = os.path.lexists(path)
    rehearsed = bool(rehearse_with) and not check_mode
    refuses_v2_keys = V2_KEYS not in accept
    existing = read_snapshot(path) if state == "present" and existed and not force else None
    aside = aside_path(existing) if existing and not _is_of_cluster(existing, connection) else None
    if state == "present" and (aside or not existing):
        with EndpointPool(connection_of(connection)) as pool, _replacing(path, aside, rehearse_with) as prepare:
            download = take_snapshot(pool, path, stall_timeout, check_mode, prepare, refuses_v2_keys)
        warnings = [*download.warnings, *record_warnings(download.snapshot or path)]
        found = _Found(download.snapshot, download.refusal, warnings, download, None if download.refusal else aside)
    else:
        with contextlib.ExitStack() as stack:
            snapshot = existing or stack.enter_context(open_snapshot(path, None, max_size, skip_hash_check))
            if rehearsed:
                rehearse(snapshot, rehearse_with)
            # Repeating a task that has failed with a stale snapshot must not make it pass.
            refusal = without_quorum() if snapshot.is_stale and state == "present" else None
            found = _Found(snapshot, refusal, record_warnings(snapshot))
        if not check_mode:
            _flush_existing(path)
    return _finish(path, existed, found, Retention(keep, keep_days), rehearsed, check_mode)


def _is_of_cluster(existing: Snapshot, connection: ConnectionOptions) -> bool:
    """Returns whether an existing snapshot is of the requested cluster. Raises Refused, EtcdError, InvalidEndpoint."""
    try:
        with EndpointPool(connection_of(connection)) as pool:
            return is_of_cluster(existing, pool)
    except OSError as error:
        raise path_error(existing.path, error) from error
    except EtcdError as error:
        error.message = f"cannot tell whether {existing.path} is a snapshot of this cluster: {error.message}"
        raise


@contextlib.contextmanager
def _replacing(path: str, aside: str | None, rehearse_with: str) -> t.Iterator[t.Callable[[Snapshot], None]]:
    """Yields the function to call before a complete snapshot takes the place of the file at `path`.

    That file may be the last good backup. So it is set aside only after the rehearsal, and returns if the block fails.
    """
    with contextlib.ExitStack() as stack:

        def prepare(snapshot: Snapshot) -> None:
            if rehearse_with:
                rehearse(snapshot, rehearse_with)
            if not snapshot.is_stale:
                stack.enter_context(setting_aside(path, aside))

        yield prepare


class _Found(t.NamedTuple):
    """A new or existing snapshot. `refusal` says why it is stale, and `download` is None for an existing one.

    `aside` is the new path of another cluster's snapshot that it has replaced.
    """

    snapshot: Snapshot | None
    refusal: Refusal | None
    warnings: list[str]
    download: SnapshotResult | None = None
    aside: str | None = None


def _finish(
    path: str, existed: bool, found: _Found, retention: Retention, rehearsed: bool, check_mode: bool
) -> ProvidedSnapshot:
    """Deletes outdated snapshots and returns the result. A stale snapshot is a failure, and deletes none."""
    snapshot, refusal, warnings, download, aside = found
    saved_path = snapshot.path if snapshot and download else path
    cluster_id, revision = _cluster_id_and_revision(snapshot, download)
    # In check mode, the file at `path` is still the other cluster's, and must not stand for the new snapshot.
    newest = path + PARTIAL_SUFFIX if aside and check_mode else path
    outdated, retention_warnings = remove_outdated(
        newest, cluster_id, revision, Retention() if refusal else retention, check_mode
    )
    removed = [file for file in outdated if file not in (path, newest)]
    paths_before = [path, *removed] if existed else removed
    if saved_path != path:
        warnings = [*warnings, f"{path} is unchanged. The stale snapshot was saved as {saved_path}."]
    seconds, bytes_per_second = _speed(download)
    result: ProvidedSnapshot = {
        "changed": bool(download or removed),
        "snapshot": snapshot_data(snapshot._replace(path=saved_path)) if snapshot else None,
        "rehearsed": rehearsed,
        "damaged_members": list(download.damaged) if download else [],
        "removed": removed,
        "seconds": seconds,
        "bytes_per_second": bytes_per_second,
        "diff": {"before": _sorted_lines(paths_before), "after": _sorted_lines({path, saved_path, aside or path})},
        "warnings": [*warnings, *retention_warnings],
    }
    if aside:
        result["set_aside"] = aside
        result["warnings"].append(f"{path} was a snapshot of another cluster. It is kept as {aside}.")
    if refusal:
        return {**result, **failure_result(Refused(refusal)), "failed": True}
    return result


def _flush_existing(path: str) -> None:
    """Flushes a snapshot that a killed run or another program has written, before it replaces older ones."""
    try:
        flush(path, path + SUFFIX)
    except OSError as error:
        raise path_error(path, error) from error


def _cluster_id_and_revision(
    snapshot: Snapshot | None, download: SnapshotResult | None
) -> tuple[str | None, int | None]:
    """Returns the snapshot's cluster ID and revision, or the cluster's if check mode took none; None if unknown."""
    if snapshot:
        return snapshot.cluster_id, snapshot.revision
    if download:
        return hex_id(download.cluster.cluster_id), max(status.revision for status in download.cluster.statuses)
    return None, None


def _sorted_lines(paths: t.Iterable[str]) -> str:
    return "".join(f"{path}\n" for path in sorted(paths))


def _speed(download: SnapshotResult | None) -> tuple[float | None, int | None]:
    """Returns the seconds that a download took, and its bytes per second."""
    if download is None or download.snapshot is None:
        return None, None
    return round(download.seconds, 3), int(download.snapshot.size / max(download.seconds, 0.001))
