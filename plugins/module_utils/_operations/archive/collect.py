# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and verifies the increments (files of archived WAL entries) after a backup, and writes them to a tar file.

If they have forked, it takes the history that the cluster has continued, or else reports a gap.
"""

from __future__ import annotations

import contextlib
import typing as t

from ..._core.archive.forks import Conflict, Fork, fork_of
from ..._core.archive.increments import Header, Name
from ..._core.archive.selection import Selection
from ..._core.records.snapshots import ArchiveData
from ..backup.encrypted import Identity
from ..host.digest import file_digest
from .chain import Chain, Request, continues
from .found_increments import FoundIncrements, Unusable

__all__ = ["Request", "collect"]


def collect(request: Request, bundle_path: str, identity: Identity | None) -> tuple[ArchiveData, list[str]]:
    """Writes the increments that continue a backup to the tar file `bundle_path`.

    Returns a description of the archive, and warnings. `identity` decrypts increments, and is None on a host. Raises
    Refused and OSError.
    """
    collector = _Collector(request, bundle_path, identity)
    chain, fork = collector.choose_history()
    return collector.describe(chain, fork), collector.warnings


class _Collector:
    """The increments beside a backup, of which one chain is chosen."""

    def __init__(self, request: Request, bundle_path: str, identity: Identity | None) -> None:
        self._request = request
        self._bundle_path = bundle_path
        self._found = FoundIncrements(request.directory, bundle_path, identity)
        self._selection = Selection(request.wanted, self._found.paths)
        self.warnings = self._found.warnings

    def _new_chain(self) -> Chain:
        return Chain(self._request, self._found, self._selection, self._bundle_path)

    def choose_history(self) -> tuple[Chain, Fork | None]:
        """Returns the chain to restore, which is in the bundle, and the fork that the increments show, if any."""
        chain = self._new_chain().follow()
        fork = fork_of(chain.headers, chain.conflicts)
        while fork and fork.newer:
            earlier = fork
            reversed_conflicts = [Conflict(other, used) for used, other in chain.conflicts]
            chain = self._new_chain().follow(preferred=earlier.newer)
            fork = fork_of(chain.headers, [*chain.conflicts, *reversed_conflicts], (*earlier.own, *earlier.others))
            if not fork or fork.began_at <= earlier.began_at:
                break
        if fork:
            fork = fork.with_later(self._later_headers(chain))
        if not fork or fork.is_resolved:
            fork = self._earlier_fork(chain) or fork
        if fork and fork.is_undecided:
            chain = self._new_chain().follow(before=min(header.first for header in fork.others))
        return chain, fork

    def _later_headers(self, chain: Chain) -> t.Iterator[Header]:
        """Yields the headers of this cluster's intact increments that end after the chain."""
        for series in self._selection.beyond(chain.reached):
            for header in filter(None, map(self._found.header, series)):
                if self._selection.shows_gap(header.name, header, chain.headers[-1]):
                    yield header

    def _earlier_fork(self, chain: Chain) -> Fork | None:
        """Returns the fork by which the cluster has left the history of the backup itself, if it has."""
        ended_at = max(self._request.wanted.taken_at, chain.timeline.ends_at)
        for shorter, longer in self._selection.repeated(chain.ending.raft_index):
            first = self._found.header(shorter)
            with contextlib.suppress(Unusable), self._found.open(longer) as (increment, _file):
                if not first or continues(increment, first):
                    continue
                newer = max(first, increment.header, key=lambda header: header.not_after)
                if 0 < ended_at < newer.not_after and not chain.has_last_put(newer.name):
                    return Fork((), [newer])
        return None

    def describe(self, chain: Chain, fork: Fork | None) -> ArchiveData:
        """Describes the chain of increments, and any gap between its end and later increments."""
        last = chain.headers[-1] if chain.headers else None
        forked = {header.name for header in (*fork.own, *fork.others)} if fork else set()
        beyond = ([name for name in series if name not in forked] for series in self._selection.beyond(chain.reached))
        unreached = [series for series in beyond if series and self._shows_gap(series[-1], last)]
        later_backups = {series[0].backup for series in unreached if not self._selection.is_own(series[0])}
        archive: ArchiveData = {
            "sha256": file_digest(self._bundle_path),
            "is_related": any(name.member_id in self._request.wanted.member_ids for name in self._found.paths),
            "count": len(chain.headers),
            "last_index": chain.reached,
            "last_digest": last.last_digest if last else "",
            "begins_at": chain.timeline.begins_at,
            "ends_at": chain.timeline.ends_at,
            "clock_stepped_back": chain.timeline.clock_stepped_back,
            "moment": chain.timeline.moment,
            "gap": self._gap_text(chain) if unreached else "",
            "known_index": max((series[-1].last for series in unreached), default=chain.reached),
            "later_backup": max(later_backups - {last.base.name if last else ""}, default=""),
            "fork": fork.text if fork and fork.is_resolved else "",
            "is_ambiguous": False,
        }
        if fork and not fork.is_resolved:
            archive["gap"] = fork.text
            archive["is_ambiguous"] = True
            archive["known_index"] = max(archive["known_index"], chain.reached + 1)
        self._warn_of_other_clusters(chain.conflicts)
        return archive

    def _gap_text(self, chain: Chain) -> str:
        """Returns why the chain does not reach the later increments."""
        missing = f"the increment with entry {chain.reached + 1} is missing in {self._request.directory}"
        return "; ".join(chain.problems) or missing

    def _shows_gap(self, name: Name, last: Header | None) -> bool:
        """Returns whether an unused increment has later writes of this cluster. If it has not, adds a warning."""
        if self._selection.shows_gap(name, self._found.header(name), last):
            return True
        self._warn_of_series(name)
        return False

    def _warn_of_other_clusters(self, conflicts: t.Iterable[Conflict]) -> None:
        for conflict in conflicts:
            if not conflict.is_fork:
                self._warn_of_series(conflict.other.name)

    def _warn_of_series(self, name: Name) -> None:
        warning = f"The increments {name.backup}.{name.member_id}.* do not continue this backup."
        if warning not in self.warnings:
            self.warnings.append(warning)
