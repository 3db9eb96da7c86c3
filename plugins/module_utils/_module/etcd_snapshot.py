# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""etcd_snapshot: takes and verifies snapshots."""

from __future__ import annotations

import contextlib
import os
import typing as t

from .._core.backup.snapshots import Retention, Snapshot
from .._core.state.model import hex_id
from .._operations.backup.backups import remove_outdated, replacement
from .._operations.backup.snapshot import SnapshotResult, take_snapshot
from .._operations.backup.snapshot_input import open_snapshot
from .._operations.backup.snapshot_records import record_warnings, snapshot_data, write_record
from .._operations.backup.verification import path_error, read_snapshot
from .._operations.cluster.endpoint_pool import EndpointPool
from .._operations.host.atomic import flush
from .._operations.restore.rehearsal import rehearse
from .arguments import connection_of
from .results import Result


def provide_snapshot(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Takes a snapshot, or verifies the existing one. Raises Refused, EtcdError, InvalidEndpoint."""
    path = os.path.abspath(params["dest"])
    exists = os.path.lexists(path)
    taken = None
    with contextlib.ExitStack() as stack:
        snapshot: Snapshot | None
        if params["state"] == "verified":
            snapshot = stack.enter_context(open_snapshot(path, None, params["max_size"], params["skip_hash_check"]))
        elif exists and not params["force"]:
            snapshot = read_snapshot(path)
        else:
            taken = _take(params, path, check_mode)
            snapshot = taken.snapshot
        rehearsed = bool(params["rehearse_with"]) and not check_mode
        if rehearsed and snapshot and not taken:
            rehearse(snapshot, params["rehearse_with"])
        warnings = record_warnings(snapshot or path)
    if not check_mode and not taken:
        _flush_existing(path)
    retention = Retention(params["keep"], params["keep_days"])
    removed, skipped = remove_outdated(path, *_history(snapshot, taken), retention, check_mode)
    return {
        "changed": bool(taken or removed),
        "snapshot": snapshot_data(snapshot._replace(path=path)) if snapshot else None,
        "rehearsed": rehearsed,
        "damaged_members": list(taken.damaged if taken else ()),
        "removed": removed,
        **_speed(taken),
        "diff": {"before": _lines([path] * exists + removed), "after": _lines([path])},
        "warnings": [*(taken.warnings if taken else ()), *warnings, *skipped],
    }


def _flush_existing(path: str) -> None:
    """Flushes a snapshot that a killed run or another program has written, before it replaces older ones."""
    try:
        flush(path)
    except OSError as error:
        raise path_error(path, error) from error


def _take(params: t.Mapping[str, t.Any], path: str, check_mode: bool) -> SnapshotResult:
    with EndpointPool(connection_of(params)) as pool:
        if check_mode or not params["rehearse_with"]:
            return take_snapshot(pool, path, params["stall_timeout"], check_mode)
        # The file at `path` may be the last good backup, so it is replaced only after the rehearsal.
        with replacement(path) as candidate:
            taken = take_snapshot(pool, candidate, params["stall_timeout"], check_mode)
            snapshot = t.cast(Snapshot, taken.snapshot)
            rehearse(snapshot, params["rehearse_with"])
            snapshot = snapshot._replace(path=path)
            write_record(snapshot)
    return taken._replace(snapshot=snapshot)


def _history(snapshot: Snapshot | None, taken: SnapshotResult | None) -> tuple[str | None, int | None]:
    """The cluster ID and revision. Check mode uses the current values."""
    if snapshot:
        return snapshot.cluster_id, snapshot.revision
    if taken:
        return hex_id(taken.cluster.cluster_id), max(status.revision for status in taken.cluster.statuses)
    return None, None


def _lines(paths: t.Iterable[str]) -> str:
    return "".join(f"{path}\n" for path in sorted(paths))


def _speed(taken: SnapshotResult | None) -> Result:
    if taken is None or taken.snapshot is None:
        return {"seconds": None, "bytes_per_second": None}
    return {
        "seconds": round(taken.seconds, 3),
        "bytes_per_second": int(taken.snapshot.size / max(taken.seconds, 0.001)),
    }
