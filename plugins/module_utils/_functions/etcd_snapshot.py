# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_snapshot: takes and verifies snapshots."""

from __future__ import annotations

import contextlib
import functools
import os
import typing as t

from .._core.backup.snapshot_refusals import without_quorum
from .._core.backup.snapshots import Retention, Snapshot
from .._core.refusals.refusal import Refusal
from .._core.state.model import hex_id
from .._operations.backup.backups import remove_outdated
from .._operations.backup.snapshot import SnapshotResult, take_snapshot
from .._operations.backup.snapshot_input import open_snapshot
from .._operations.backup.snapshot_records import record_warnings, snapshot_data
from .._operations.backup.verification import path_error, read_snapshot
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.cluster.exceptions import Refused
from .._operations.host.atomic import flush
from .._operations.restore.rehearsal import rehearse
from .connection import connection_of
from .results import Result, failure_result


def provide_snapshot(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Takes a snapshot or verifies the existing one, then deletes outdated snapshots.

    Raises Refused, EtcdError, InvalidEndpoint.
    """
    path = os.path.abspath(params["dest"])
    exists = os.path.lexists(path)
    download = None
    with contextlib.ExitStack() as stack:
        snapshot: Snapshot | None
        if params["state"] == "verified":
            snapshot = stack.enter_context(open_snapshot(path, None, params["max_size"], params["skip_hash_check"]))
        elif exists and not params["force"]:
            snapshot = read_snapshot(path)
        else:
            download = _download_snapshot(params, path, check_mode)
            snapshot = download.snapshot
        rehearsed = bool(params["rehearse_with"]) and not check_mode
        # A download includes its rehearsal.
        if rehearsed and snapshot and not download:
            rehearse(snapshot, params["rehearse_with"])
        warnings = record_warnings(snapshot or path)
    if not check_mode and not download:
        _flush_existing(path)
    refusal = download.refusal if download else _refusal_of_stale(params, snapshot)
    retention = Retention() if refusal else Retention(params["keep"], params["keep_days"])
    saved_path = snapshot.path if snapshot and download else path
    cluster_id, revision = _cluster_id_and_revision(snapshot, download)
    removed, retention_warnings = remove_outdated(path, cluster_id, revision, retention, check_mode)
    damaged_members = []
    if download:
        damaged_members = list(download.damaged)
        warnings = [*download.warnings, *warnings]
    paths_before = [path, *removed] if exists else removed
    failure = {"failed": True, **failure_result(Refused(refusal))} if refusal else {}
    if saved_path != path:
        warnings.append(f"{path} is unchanged. The stale snapshot was saved as {saved_path}.")
    return {
        **failure,
        "changed": bool(download or removed),
        "snapshot": snapshot_data(snapshot._replace(path=saved_path)) if snapshot else None,
        "rehearsed": rehearsed,
        "damaged_members": damaged_members,
        "removed": removed,
        **_speed_data(download),
        "diff": {"before": _sorted_lines(paths_before), "after": _sorted_lines({path, saved_path})},
        "warnings": [*warnings, *retention_warnings],
    }


def _flush_existing(path: str) -> None:
    """Flushes a snapshot that a killed run or another program has written, before it replaces older ones."""
    try:
        flush(path)
    except OSError as error:
        raise path_error(path, error) from error


def _download_snapshot(params: t.Mapping[str, t.Any], path: str, check_mode: bool) -> SnapshotResult:
    """Saves a snapshot of the cluster at `path`, and rehearses its restore if `rehearse_with` is set."""
    with EndpointPool(connection_of(params)) as pool:
        # The file at `path` may be the last good backup, so it is replaced only after the rehearsal.
        test = functools.partial(rehearse, binary=params["rehearse_with"]) if params["rehearse_with"] else None
        return take_snapshot(pool, path, params["stall_timeout"], check_mode, test)


def _refusal_of_stale(params: t.Mapping[str, t.Any], existing: Snapshot | None) -> Refusal | None:
    """Refuses a stale snapshot of an earlier run, so that repeating a failed task does not make it pass."""
    if existing and existing.is_stale and params["state"] == "present":
        return without_quorum()
    return None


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


def _speed_data(download: SnapshotResult | None) -> Result:
    if download is None or download.snapshot is None:
        return {"seconds": None, "bytes_per_second": None}
    return {
        "seconds": round(download.seconds, 3),
        "bytes_per_second": int(download.snapshot.size / max(download.seconds, 0.001)),
    }
