# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which leases a restore revokes.

etcd gives every lease its full TTL again when it starts. A restored lock or leader key would so return to a client that
may have lost it long ago.
"""

from __future__ import annotations

import math
import typing as t

from ..output.lines import wrap
from ..records.snapshots import DataTimes, LeaseGroup
from ..state.sizes import SLOWEST_BYTES_PER_SECOND
from ..state.times import unix_time

# The time that a restore may take from its plan to the start of the members, without the transfer of the data.
RESTORE_SECONDS = 120
# A file can be newer than its data: it may be a copy, or belong to a member that was cut off.
_MIN_ESTIMATED_AGE_SECONDS = 3600


def snapshot_times(taken_at: str | None, is_stale: bool | None, modified: float) -> DataTimes:
    """Returns the times of a snapshot's data, from its record or name and the Unix time of its file."""
    try:
        recorded = unix_time(taken_at or "")
    except ValueError:
        return {"current_at": None, "written_at": modified}
    if is_stale:
        return {"current_at": None, "written_at": min(recorded, modified)}
    return {"current_at": recorded, "written_at": None}


def min_lease_ttl(times: DataTimes, now: float, size: int) -> int:
    """Returns the lowest TTL that outlasts the age of the data, and the restore of its `size` bytes."""
    ages = []
    if times["current_at"] is not None:
        recorded_age = now - times["current_at"]
        # A time in the future shows that a clock is wrong. If it is far off, it proves nothing.
        ages.append(recorded_age if recorded_age >= 0 else min(-recorded_age, _MIN_ESTIMATED_AGE_SECONDS))
    if times["written_at"] is not None:
        ages.append(max(now - times["written_at"], _MIN_ESTIMATED_AGE_SECONDS))
    age = min(ages, default=_MIN_ESTIMATED_AGE_SECONDS)
    return math.ceil(age + RESTORE_SECONDS + size / SLOWEST_BYTES_PER_SECOND)


def plan_text(groups: t.Iterable[LeaseGroup], min_ttl: int) -> str:
    """Returns the plan's note on the keys that are deleted with their leases, or "" if there are none."""
    key_count = sum(group["key_count"] for group in groups if group["ttl"] < min_ttl)
    if not key_count:
        return ""
    keys = "1 key" if key_count == 1 else f"{key_count} keys"
    text = (
        f"The new cluster deletes {keys}. It revokes the leases with a TTL below {min_ttl} s, which may have expired."
    )
    return "".join(f"{line}\n" for line in wrap(text))
