# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the target of a point-in-time restore against the archive, and describes both for the plan."""

from __future__ import annotations

import math
import typing as t

from ..backup.point_in_time import END
from ..records.snapshots import ArchiveData
from ..refusals import refusal as codes
from ..refusals.refusal import Refusal
from ..state.times import unix_time, utc_text

_UNTIL = "etcd_cluster_restore_until"


def target_time(until: str) -> float | None:
    """Returns a restore target as a Unix time, or None if the target is not a time."""
    if until in ("", END) or until.isdigit():
        return None
    return unix_time(until)


def resolve_restore_target(until: str, archive: ArchiveData | None) -> str | Refusal:
    """Converts a restore target to `end` or a Raft index. Refuses a time that the archive does not cover."""
    time = target_time(until)
    if time is None:
        return until or END
    if archive and archive["gap"] and time > archive["ends_at"]:
        return gap_refusal(archive, archive["last_index"])
    if not (archive and archive["count"]):
        return Refusal(
            codes.WAL_INCOMPLETE,
            f"{_UNTIL} is a time, but no increment continues the backup, and a member's WAL has no times",
            f"Put the backup's increments beside it, or set {_UNTIL} to a Raft index or {END}.",
        )
    period = f"{utc_text(math.ceil(archive['begins_at']))} to {utc_text(math.floor(archive['ends_at']))}"
    message = f"{_UNTIL} is {until}, but the increments of this backup cover only {period}"
    if archive["moment"] is None:
        return Refusal(codes.INVALID_VARIABLE, message, "Set etcd_cluster_restore_from to an older backup.")
    if time > archive["ends_at"]:
        step = f"For all archived writes, use -e {_UNTIL}={archive['last_index']}."
        return Refusal(codes.INVALID_VARIABLE, message, step)
    return str(archive["moment"]["index"])


def gap_refusal(archive: ArchiveData, reachable: int) -> Refusal:
    """Returns the refusal for a restore target beyond a gap in the archive.

    `reachable` is the last entry that the increments or a member's WAL can provide.
    """
    steps = ["Copy the increments again, or add those of another host."]
    if archive["is_ambiguous"]:
        # Any index or backup that could be named here may be of the abandoned history.
        steps.append(
            "Then move the increments of the abandoned history out of the directory, and restore the backup after "
            "which the others are named."
        )
        return Refusal(codes.WAL_INCOMPLETE, archive["gap"], " ".join(steps))
    if archive["later_backup"]:
        steps.append(f"For the latest state, restore the backup {archive['later_backup']} instead.")
    steps.append(f"To lose the later writes, use -e {_UNTIL}={reachable}.")
    message = f"the last entry that can be reached is {reachable}: {archive['gap']}"
    return Refusal(codes.WAL_INCOMPLETE, message, " ".join(steps))


def archive_sentences(until: str, archive: ArchiveData) -> t.Iterator[str]:
    """Yields sentences that say where the archive ends and, if `until` is a time, which entry it selects."""
    if archive["count"]:
        yield (
            f"The archive ends with entry {archive['last_index']}, at {utc_text(math.floor(archive['ends_at']))} "
            f"(increments: {archive['count']})."
        )
    else:
        yield "No increment follows this backup."
    if archive["fork"]:
        yield f"The archive has forked: {archive['fork']}."
    time = target_time(until)
    moment = archive["moment"]
    if time is None or moment is None:
        return
    yield f"Entry {moment['index']} is the last that is known to precede {until}."
    uncertainty = math.ceil(time - moment["uncertain_since"])
    if uncertainty > 0:
        yield (
            f"The uncertainty is {uncertainty} s: some of the entries up to {moment['next_index']} may precede that "
            "time too, and are left out."
        )
    elif not archive["clock_stepped_back"]:
        yield "There is no uncertainty, because nothing else was written until then."
    if archive["clock_stepped_back"]:
        yield (
            "The host's clock has stepped back during this archive, so only the entries that precede that time by "
            "both the old and the new clock count. Use a Raft index to go further."
        )


def period_text(not_before: float, not_after: float) -> str:
    return f"between {utc_text(math.floor(not_before))} and {utc_text(math.ceil(not_after))}"
