# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides which history a cluster has continued if its increments fork, as after a return to a VM snapshot.

Both histories have the same IDs, and overlapping indexes. Only the times of the increments tell them apart.
"""

from __future__ import annotations

import typing as t

from .increments import Header
from .target import period_text

_NAMED_FILES = 50


class Conflict(t.NamedTuple):
    """Two increments with different writes at the same index. `used` is in the chain that continues the backup."""

    used: Header
    other: Header

    @property
    def is_fork(self) -> bool:
        """Whether `other` may descend from the backup, unlike the files of an earlier or a new cluster with its IDs."""
        base = self.used.base
        other = self.other
        if other.base == base:
            return True
        has_started_again = other.base.finished_at > base.finished_at and other.base.raft_index < base.raft_index
        return (
            other.cluster_id == self.used.cluster_id and other.not_after >= base.finished_at and not has_started_again
        )


class Fork(t.NamedTuple):
    """The increments of a chain from the first that is contradicted, and those of the other histories."""

    own: t.Sequence[Header]
    others: t.Sequence[Header]

    @property
    def began_at(self) -> float:
        """The Unix time at which the first increment of the chain's own history was saved."""
        return min((header.not_after for header in self.own), default=0)

    @property
    def newer(self) -> list[Header]:
        """The increments of the other histories that were not saved before the chain's own history began."""
        began_at = self.began_at
        return [header for header in self.others if header.not_after >= began_at]

    @property
    def is_resolved(self) -> bool:
        """Whether the other histories had ended before the chain's own began, by clocks that have not stepped back."""
        return not self.newer and not any(header.clock_stepped_back for header in (*self.own, *self.others))

    @property
    def is_undecided(self) -> bool:
        """Whether two histories continue the same backup, and the files do not show which one was abandoned."""
        bases = {header.base for header in self.own}
        return not self.is_resolved and any(header.base in bases for header in self.others)

    def with_later(self, later: t.Iterable[Header]) -> Fork:
        """Returns the fork with those increments after the chain's end that precede its history or continue another."""
        others = list(self.others)
        digests = {header.last_digest for header in others}
        began_at = self.began_at
        for header in later:
            if header.not_after < began_at or header.previous_digest in digests:
                others.append(header)
                digests.add(header.last_digest)
        return self._replace(others=others)

    @property
    def text(self) -> str:
        """A clause that names both histories, and the abandoned one if that is known."""
        if self.is_resolved:
            return f"the cluster has abandoned {_span(self.others)}, and continued with {_span(self.own)}"
        if not self.own:
            return f"this backup is of a history that the cluster has abandoned for {_files(self.others)}"
        return f"the increments have two histories: {_files(self.own)}, and {_files(self.others)}"


def fork_of(chain: t.Sequence[Header], conflicts: t.Iterable[Conflict], forked: t.Iterable[Header] = ()) -> Fork | None:
    """Returns the fork that the conflicts show in a chain of increments, if any.

    `forked` are increments that are already known to follow a fork.
    """
    used = set(chain)
    forks = [conflict for conflict in conflicts if conflict.used in used and conflict.is_fork]
    if not forks:
        return None
    earliest = {conflict.other.member_id: conflict for conflict in sorted(forks, key=lambda fork: -fork.other.first)}
    first_index = min(_first_forked_index(chain, conflict) for conflict in earliest.values())
    own = [header for header in chain if header.last >= first_index]
    others = dict.fromkeys([*(conflict.other for conflict in forks), *forked])
    return Fork(own, [header for header in others if header not in used])


def _first_forked_index(chain: t.Sequence[Header], conflict: Conflict) -> int:
    """Returns the end of the chain's first increment that is contradicted, or that its member has saved again."""
    used, other = conflict
    repeated = (header.last for header in chain if header.last >= other.first and header.member_id == other.member_id)
    return min(used.last, next(repeated, used.last))


def _span(headers: t.Sequence[Header]) -> str:
    """Returns the entries and the period of a history's increments, and the name of the last."""
    last = max(headers, key=lambda header: header.not_after)
    period = period_text(min(header.not_after for header in headers), last.not_after)
    return f"the history that ends with {last.name.text}, saved {period}"


def _files(headers: t.Sequence[Header]) -> str:
    """Returns the entries and the period of a history's increments, and their names."""
    names = sorted({header.name.text for header in headers})
    more = f" and {len(names) - _NAMED_FILES} more" if len(names) > _NAMED_FILES else ""
    return f"{_span(headers)} ({', '.join(names[:_NAMED_FILES])}{more})"
