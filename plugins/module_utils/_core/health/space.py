# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies what only the hosts know to a maintenance plan: their free space, and the keys that fill the database.

A defragmentation writes a copy of the data next to the database. If that fills the disk, etcd leaves the copy there.
"""

from __future__ import annotations

import typing as t

from ..member.plan import Verdict
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Text, advise
from ..refusals.refusal import Refusal, run_checks
from ..state.model import Cluster, Status
from ..state.sizes import size_text
from ..state.steps import COMPACT, DEFRAGMENT, Step

if t.TYPE_CHECKING:
    from ..records.hosts import Disk
    from .key_usage import KeyUsage

_RESERVE_BYTES = 2 * 1024 * 1024


class Room(t.NamedTuple):
    """The free space next to the database of the member `name`."""

    name: str
    path: str
    free: int
    leftovers: t.Sequence[str] = ()


def rooms_of(name: str, disks: t.Iterable[Disk]) -> list[Room]:
    """Empty if the database was not found, or its file system reports no size."""
    return [
        Room(name, disk["path"], 0 if disk["free_inodes"] == 0 else disk["free"], list(disk["leftovers"]))
        for disk in disks
        if disk["database_size"] and disk["free"] is not None
    ]


def _needed(size: int) -> int:
    """The pages of the copy are 90% full (etcd server/storage/backend/backend.go defragdb)."""
    return size * 10 // 9 + _RESERVE_BYTES


def after_failure(cluster: Cluster, step: Step, error: str) -> Text:
    """The next step after a defragmentation has failed or was not confirmed. `error` is etcd's own text."""
    needed = size_text(_needed(t.cast(Status, cluster.status_of(step.member_id)).db_size_in_use))
    is_full = "no space left" in error or "quota exceeded" in error
    first = "" if is_full else f"Look in the log of {step.name} for the cause, or wait until it shows the end. "
    return first + advise(
        "Delete any member/snap/db.tmp.* in the data directory of {}, and make {} available on that disk. If the "
        "member has stopped, start it ({}). Only then run this again.",
        step.name,
        needed,
        terms.START,
    )


class Space(t.NamedTuple):
    """`rooms` is None if the disks are not to be checked. `usage` is slow, so it is called only before a refusal."""

    rooms: t.Sequence[Room] | None
    usage: t.Callable[[], KeyUsage] | None = None
    accept: t.Container[str] = ()

    def checked(self, verdict: Verdict, cluster: Cluster, done: t.Sequence[Step]) -> Verdict:
        if isinstance(verdict, Refusal):
            if verdict.code == codes.SPACE_NOT_FREED and self.usage:
                return verdict._replace(message=f"{verdict.message}. {self.usage().text()}")
            return verdict
        if self.rooms is None:
            return verdict
        sizes = {
            step.name: t.cast(Status, cluster.status_of(step.member_id)).db_size_in_use
            for step in verdict.steps
            if step.action == DEFRAGMENT
        }
        compacts = Step(COMPACT) in (*verdict.steps, *done)
        found = run_checks([lambda: self._check(sizes, compacts)], self.accept)
        if isinstance(found, Refusal):
            return found
        unknown = sorted(sizes.keys() - {room.name for room in self.rooms})
        warnings = (f"The free disk space of {name} is unknown, and was not checked." for name in unknown)
        return verdict._replace(warnings=(*verdict.warnings, *found, *warnings))

    def _lacking(self, sizes: t.Mapping[str, int]) -> list[tuple[Room, int]]:
        due = ((room, _needed(sizes[room.name])) for room in self.rooms or () if room.name in sizes)
        return [(room, needed) for room, needed in due if room.free < needed]

    def _check(self, sizes: t.Mapping[str, int], compacts: bool) -> Refusal | None:
        lacking = self._lacking(sizes)
        # The size in use includes the history, until the first write after its compaction.
        if lacking and compacts and self.usage and self.usage().is_complete:
            lacking = self._lacking({name: min(size, self.usage().size) for name, size in sizes.items()})
        if not lacking:
            return None
        causes = (f"{room.name} needs {size_text(size)} and has {size_text(room.free)}" for room, size in lacking)
        steps = (free_step(room.name, room.path, size + _RESERVE_BYTES, room.leftovers) for room, size in lacking)
        return Refusal(
            codes.DISK_FULL,
            f"cannot defragment without disk space for a copy of the data: {'; '.join(causes)}",
            f"{' '.join(steps)} Then run this again.",
            final=True,
        )


def free_step(name: str, path: str, needed: int, leftovers: t.Iterable[str]) -> str:
    """It names the goal, because deleted files may first refill the blocks that are reserved for root."""
    megabytes, copies = -(-needed // 1_000_000), " and ".join(leftovers)
    step = f"Delete other files or grow the disk until {path} on {name} has {megabytes} MB available."
    return step + (f" Unless a defragmentation is running, you can delete {copies}." if copies else "")
