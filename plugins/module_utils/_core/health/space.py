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
from .compaction import HELD_BACK

if t.TYPE_CHECKING:
    from ..records.hosts import Disk
    from .key_usage import KeyUsage

_RESERVE_BYTES = 2 * 1024 * 1024
_MEGABYTE = 1_000_000


class Room(t.NamedTuple):
    """The free space next to the database of the member `name`."""

    name: str
    path: str
    free: int
    leftovers: t.Sequence[str] = ()


def rooms_of(name: str, disks: t.Iterable[Disk]) -> list[Room]:
    """Returns the free space next to a member's database. Empty if none was found, or its disk reports no size."""
    rooms = []
    for disk in disks:
        if disk["database_size"] and disk["free"] is not None:
            usable = 0 if disk["free_inodes"] == 0 else disk["free"]
            rooms.append(Room(name, disk["path"], usable, list(disk["leftovers"])))
    return rooms


def _bytes_to_defragment(size_in_use: int) -> int:
    """Returns the free disk space that is needed to defragment a database."""
    # The pages of the copy are 90% full (etcd server/storage/backend/backend.go defragdb).
    return size_in_use * 10 // 9 + _RESERVE_BYTES


def failed_defragmentation_step(cluster: Cluster, step: Step, error: str) -> Text:
    """Returns the next step after a defragmentation has failed or was not confirmed. `error` is etcd's own text."""
    needed = size_text(_bytes_to_defragment(t.cast(Status, cluster.status_of(step.member_id)).db_size_in_use))
    is_full = "no space left" in error or "quota exceeded" in error
    check_log = ""
    if not is_full:
        check_log = f"Look in the log of {step.name} for the cause, or wait until the defragmentation has ended. "
    return check_log + advise(
        "Delete any member/snap/db.tmp.* in the data directory of {}, and make {} available on that disk. If the "
        "member has stopped, start it ({}). Only then run this again.",
        step.name,
        needed,
        terms.START,
    )


class Space(t.NamedTuple):
    """What the hosts know about their disks and keys, for checking a maintenance plan.

    `rooms` is None if the disks are not to be checked. `usage` is slow, so it is called only before a refusal.
    """

    rooms: t.Sequence[Room] | None
    usage: t.Callable[[], KeyUsage] | None = None
    accept: t.Container[str] = ()

    def check_plan(self, verdict: Verdict, cluster: Cluster, done: t.Sequence[Step]) -> Verdict:
        """Returns a maintenance plan, or a refusal if a member lacks the disk space for its defragmentation.

        If `verdict` is already a refusal for a full database, the largest key prefixes are added to its message.
        """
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
        compacts = Step(COMPACT) in (*verdict.steps, *done) and HELD_BACK not in done
        outcome = run_checks([lambda: self._check_disk_space(sizes, compacts)], self.accept)
        if isinstance(outcome, Refusal):
            return outcome
        unknown = sorted(sizes.keys() - {room.name for room in self.rooms})
        warnings = (f"The free disk space of {name} is unknown, and was not checked." for name in unknown)
        return verdict._replace(warnings=(*verdict.warnings, *outcome, *warnings))

    def _full_disks(self, sizes: t.Mapping[str, int]) -> list[tuple[Room, int]]:
        """Returns each disk that is too full to defragment, with the bytes needed. `sizes` is keyed by member name."""
        due = ((room, _bytes_to_defragment(sizes[room.name])) for room in self.rooms or () if room.name in sizes)
        return [(room, needed) for room, needed in due if room.free < needed]

    def _check_disk_space(self, sizes: t.Mapping[str, int], compacts: bool) -> Refusal | None:
        """Refuses if a member lacks the disk space for a copy of its data. `sizes` has the bytes in use by member."""
        lacking = self._full_disks(sizes)
        # The size in use includes the history, until the first write after its compaction.
        if lacking and compacts and self.usage and self.usage().is_complete:
            lacking = self._full_disks({name: min(size, self.usage().size) for name, size in sizes.items()})
        if not lacking:
            return None
        causes = (f"{room.name} needs {size_text(size)} and has {size_text(room.free)}" for room, size in lacking)
        steps = (free_space_step(room.name, room.path, size + _RESERVE_BYTES, room.leftovers) for room, size in lacking)
        return Refusal(
            codes.DISK_FULL,
            f"cannot defragment without disk space for a copy of the data: {'; '.join(causes)}",
            f"{' '.join(steps)} Then run this again.",
            final=True,
        )


def free_space_step(name: str, path: str, needed: int, leftovers: t.Iterable[str]) -> str:
    """Returns the next step that makes `needed` bytes available. `leftovers` are copies from a defragmentation."""
    megabytes = (needed + _MEGABYTE - 1) // _MEGABYTE
    # The step names the goal, because deleted files may first refill the blocks that are reserved for root.
    step = f"Delete other files or grow the disk until {path} on {name} has {megabytes} MB available."
    copies = " and ".join(leftovers)
    if copies:
        step += f" Unless a defragmentation is running, you can delete {copies}."
    return step
