# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The origin that a restored cluster records, and the age of its data, which decides the leases that it revokes."""

from __future__ import annotations

import typing as t

from ...archive.target import target_time
from ...backup.names import parse_backup_name, time_in_name
from ...backup.origin import Origin, parse_origin
from ...backup.point_in_time import END, Candidate, Choice
from ...records.disposal import Disposal
from ...records.snapshots import DataTimes, LogData
from ...state.times import utc_text
from ..run.state import Run
from .later_states import replaced_clusters, stored_states


def new_origin(run: Run, disposal: Disposal, cluster_id: str, min_lease_ttl: int) -> Origin:
    """Returns the origin with which every member of the restored cluster `cluster_id` is staged."""
    already_restored = [data["origin"] for data in disposal["found"].values() if data["cluster_id"] == cluster_id]
    # All members need the same log, also after an interruption.
    recorded = parse_origin(max(already_restored, default=""), cluster_id)
    if recorded.cluster_id:
        return recorded
    return Origin(
        name=run.options["name"],
        restored_from=run.snapshot["snapshot"]["cluster_id"] or "",
        replaces=replaced_clusters(run),
        # A restore that an earlier release has begun keeps its leases.
        min_lease_ttl=0 if already_restored else min_lease_ttl,
    )


def replayed_times(run: Run, choice: Choice, used: Candidate, quorum_at: float | None) -> DataTimes:
    """Returns the times of a replay's result from the source `used`.

    `quorum_at` is the Unix time at which the run has seen the cluster of that source with quorum.
    """
    backup = run.snapshot_contents
    archived_at = choice.bundle["archive"]["current_at"] if choice.bundle else None
    current_at = _latest([backup["current_at"], archived_at])
    if run.options["restore_until"] == END and used.log["directory"]:
        return wal_times(run, used.log, current_at, quorum_at)
    return {"current_at": current_at, "written_at": None if current_at else backup["written_at"]}


def replayed_time_text(run: Run, choice: Choice, used: Candidate, current_at: float | None) -> str:
    """Returns the time at which a replay's data ends, or else its last entry with a time before or after that."""
    until = run.options["restore_until"]
    archive = choice.bundle["archive"] if choice.bundle else None
    target = target_time(until)
    entry = f"entry {choice.last_index}"
    if target is not None:
        return f"{entry}, before {utc_text(target)}"
    if archive and archive["count"] and archive["last_index"] == choice.last_index:
        return utc_text(int(archive["ends_at"]))
    # A member's WAL has only the time of its last write.
    ends_at = _latest([current_at, used.log["modified"]]) if until == END else current_at
    if not ends_at:
        return entry
    time = utc_text(int(ends_at))
    return time if until == END else f"{entry}, after {time}"


def wal_times(run: Run, log: LogData, *current_at: float | None) -> DataTimes:
    """Returns the times of the data at the end of a member's WAL, which was also current at the given Unix times.

    A member also writes its WAL without quorum, when it starts or votes, so the file's time proves nothing.
    """
    return {"current_at": _latest([*current_at, _last_backup_time(run, log)]), "written_at": log["modified"]}


def _last_backup_time(run: Run, log: LogData) -> float | None:
    """Returns the Unix time of the last backup that a quorum has confirmed, and whose entries a member's WAL has."""
    names = (parse_backup_name(state.path.rpartition("/")[2]) for state in stored_states(run))
    confirmed = [name for name in names if name and name.cluster_id == log["cluster_id"] and not name.is_stale]
    contained = [name for name in confirmed if name.raft_index <= log["last_index"] and name.term <= log["last_term"]]
    return _latest(time_in_name(name.time) for name in contained)


def _latest(times: t.Iterable[float | None]) -> float | None:
    return max(filter(None, times), default=None)
