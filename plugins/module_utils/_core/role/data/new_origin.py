# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The origin that a restored cluster records, and the age of its data, which decides the leases that it revokes."""

from __future__ import annotations

from ...archive.target import target_time
from ...backup.origin import Origin, parse_origin
from ...backup.point_in_time import END, Candidate, Choice
from ...records.disposal import Disposal
from ...state.times import utc_text
from ..run.state import Run
from .later_states import replaced_clusters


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


def replayed_time(run: Run, choice: Choice, used: Candidate) -> float:
    """Returns a Unix time at which the result of a replay from the source `used` was current, or 0."""
    times = [run.snapshot_contents["current_at"]]
    if choice.bundle:
        times.append(choice.bundle["archive"]["current_at"])
    if run.options["restore_until"] == END:
        times.append(used.log["modified"])
    return max(times)


def replayed_time_text(run: Run, choice: Choice, current_at: float) -> str:
    """Returns the time at which a replay's data ends, or else its last entry with a time before or after that."""
    until = run.options["restore_until"]
    archive = choice.bundle["archive"] if choice.bundle else None
    target = target_time(until)
    entry = f"entry {choice.last_index}"
    if target is not None:
        return f"{entry}, before {utc_text(target)}"
    if archive and archive["count"] and archive["last_index"] == choice.last_index:
        return utc_text(int(archive["ends_at"]))
    if not current_at:
        return entry
    # A member's WAL has only the time of its last write.
    time = utc_text(int(current_at))
    return time if until == END else f"{entry}, after {time}"


def survivor_time(survivor: Run) -> float:
    """Returns the Unix time at which a member last wrote to its WAL, or 0 if it has none."""
    return max((log["modified"] for log in survivor.logs["logs"] if not log["suffix"]), default=0)
