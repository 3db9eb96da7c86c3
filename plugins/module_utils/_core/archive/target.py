# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks the target of a point-in-time restore against the archive, and describes both for the plan."""

from __future__ import annotations

import math
import typing as t

from ..backup.later_writes.refusal import loss_step
from ..backup.point_in_time import END
from ..records.snapshots import ArchiveData
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Text, advise, join_advice
from ..refusals.refusal import Refusal
from ..state.times import unix_time, utc_text

_UNTIL = terms.option("until")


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
    if archive and archive["moment"] and time <= archive["ends_at"]:
        return str(archive["moment"]["index"])
    if archive and archive["gap"] and time > archive["ends_at"]:
        return gap_refusal(archive, archive["last_index"])
    if not (archive and archive["count"]):
        return Refusal(
            codes.WAL_INCOMPLETE,
            "the target is a time, but no increment continues the backup, and a member's WAL has no times",
            advise("Put the backup's increments beside it, or set {} to a Raft index or {}.", _UNTIL, END),
        )
    period = f"{utc_text(math.ceil(archive['begins_at']))} to {utc_text(math.floor(archive['ends_at']))}"
    message = f"the target is {until}, but the increments of this backup cover only {period}"
    if archive["moment"] is None:
        step = advise("Use an older backup, or set {} to a time in that period.", _UNTIL)
    else:
        step = advise("For all archived writes, use {}.", terms.setting("until", str(archive["last_index"])))
    return Refusal(codes.INVALID_VARIABLE, message, step)


def gap_refusal(archive: ArchiveData, reachable: int) -> Refusal:
    """Returns the refusal for a restore target beyond a gap in the archive.

    `reachable` is the last entry that the increments or a member's WAL can provide.
    """
    steps: list[Text] = [
        "Copy the increments again, or add those of another host.",
        advise("If one cannot be decrypted, add its key to {}.", terms.option("identity")),
    ]
    if archive["is_ambiguous"]:
        # Any index or backup that could be named here may be of the abandoned history.
        steps.append(
            "Then move the increments of the abandoned history out of the directory, and restore the backup after "
            "which the others are named."
        )
        return Refusal(codes.WAL_INCOMPLETE, archive["gap"], join_advice(" ", steps))
    steps.append(advise("To lose the later writes, use {}.", terms.setting("until", str(reachable))))
    message = f"the last entry that can be reached is {reachable}: {archive['gap']}"
    return Refusal(codes.WAL_INCOMPLETE, message, join_advice(" ", steps))


def fork_refusal(archive: ArchiveData | None, accept: t.Iterable[str]) -> Refusal | None:
    """Refuses `end` if the cluster has abandoned a history, whose writes no restore can combine with the later ones."""
    if not (archive and archive["fork"]):
        return None
    return Refusal(codes.LATER_WRITES_EXIST, archive["fork"], loss_step(accept))


def archive_sentences(until: str, archive: ArchiveData | None, backup_time: str) -> t.Iterator[str]:
    """Yields sentences that say where the increments end and, if `until` is a time, which entry it selects."""
    if archive and archive["count"]:
        yield (
            f"The increments that were read ({archive['count']}) end with entry {archive['last_index']}, at "
            f"{utc_text(math.floor(archive['ends_at']))}."
        )
    else:
        yield f"No increment follows this backup, whose data ends at {backup_time}."
    if archive is None:
        return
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
