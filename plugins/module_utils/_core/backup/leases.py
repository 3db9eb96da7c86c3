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
from ..records.snapshots import LeaseGroup
from ..refusals.refusal import LEASES_MAY_BE_EXPIRED, Refusal
from ..state.sizes import SLOWEST_BYTES_PER_SECOND
from ..state.times import unix_time

# The time that a restore may take from its plan to the start of the members, without the transfer of the data.
RESTORE_SECONDS = 120
# Above etcd's largest TTL (server/lease/lessor.go MaxLeaseTTL).
ABOVE_EVERY_TTL = 9_000_000_001


def snapshot_time(taken_at: str | None, is_stale: bool | None) -> float:
    """Returns the Unix time at which a snapshot's data was current, or 0 if its record or name does not prove one."""
    if is_stale:
        return 0
    try:
        return unix_time(taken_at or "")
    except ValueError:
        return 0


def min_lease_ttl(current_at: float, now: float, size: int) -> int:
    """Returns the lowest TTL that cannot have passed when `size` bytes of data from the time `current_at` are restored.

    The time is 0 if it is unknown.
    """
    if not current_at:
        return ABOVE_EVERY_TTL
    # A time in the future shows that a clock is wrong by at least that much.
    age = abs(now - current_at)
    return math.ceil(age + RESTORE_SECONDS + size / SLOWEST_BYTES_PER_SECOND)


def undecided_leases(key_count: int, min_ttl: int) -> Refusal:
    """Returns the refusal to restore keys whose leases may have expired. `min_ttl` follows from the data's age.

    A host must not apply that limit by itself: with another clock, another host would revoke other leases.
    """
    if min_ttl == ABOVE_EVERY_TTL:
        effect = "which revokes all leases, because the snapshot's age is unknown"
    else:
        effect = "which covers the snapshot's age"
    return Refusal(
        LEASES_MAY_BE_EXPIRED,
        f"min_lease_ttl is not set, and the leases of {key_count} of the snapshot's keys have a TTL of at least "
        f"{RESTORE_SECONDS} s, so an expired lock could return to its holder",
        f"Give all members the same value: min_lease_ttl: {min_ttl}, {effect}, or 0 to keep all leases.",
    )


def plan_text(groups: t.Iterable[LeaseGroup], min_ttl: int) -> str:
    """Returns the plan's note on the keys that are deleted with their leases, or "" if there are none."""
    key_count = sum(group["key_count"] for group in groups if group["ttl"] < min_ttl)
    if not key_count:
        return ""
    keys = "1 key" if key_count == 1 else f"{key_count} keys"
    if min_ttl == ABOVE_EVERY_TTL:
        revoked = "all leases, because the age of the data is unknown"
    else:
        revoked = f"the leases with a TTL below {min_ttl} s, which may have expired"
    text = f"The new cluster deletes {keys}. It revokes {revoked}."
    return "".join(f"{line}\n" for line in wrap(text))
