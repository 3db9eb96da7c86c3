# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds and verifies the increments (files of archived WAL entries) after a backup, and writes them to a tar file.

If they have forked, it takes the history that the cluster has continued, or else reports a gap.
"""

from __future__ import annotations

import os
import typing as t

from ..._core.archive.forks import Fork, fork_of, of_same_lifetime
from ..._core.archive.increments import Header, Name
from ..._core.archive.selection import IncrementSelection
from ..._core.records.snapshots import ArchiveData
from ..host.digest import file_digest
from .chain import Chain, ChainRequest
from .conflicts import ChainComparison
from .found_increments import FoundIncrements


def collect(found: FoundIncrements, request: ChainRequest, bundle_path: str) -> tuple[ArchiveData, list[str]]:
    """Writes the increments that continue a backup to the tar file `bundle_path`.

    Returns a description of the archive, and warnings. Raises Refused and OSError.
    """
    collector = _Collector(found, request, bundle_path)
    return collector.choose_history(), collector.warnings


class _Collector:
    """The increments beside a backup, of which one chain is chosen."""

    def __init__(self, found: FoundIncrements, request: ChainRequest, bundle_path: str) -> None:
        self._request = request
        self._bundle_path = bundle_path
        self._found = found
        self._selection = IncrementSelection(request.wanted, self._found.paths)
        self.warnings: list[str] = []

    def _new_chain(self) -> Chain:
        return Chain(self._request, self._found, self._selection, self._bundle_path)

    def choose_history(self) -> ArchiveData:
        """Writes the chain to restore to the bundle, and describes it."""
        chain = self._new_chain().follow()
        fork = self._fork_of(chain)
        if fork and fork.newer:
            chain = self._new_chain().follow(fork.newer, chain.with_same_start(fork.newer))
            fork = self._fork_of(chain)
        if fork and not fork.is_resolved:
            return self._end_before(fork.first_end, fork.text)
        if not fork:
            for used, name in self._unreadable_repeats(chain):
                cause = f"{name.text} is unusable, and may be of a later history than {used.text}"
                return self._end_before(min(used.last, name.last), cause)
        return self._describe(chain, fork)

    def _end_before(self, index: int, cause: str) -> ArchiveData:
        """Ends the chain before an entry whose history is in doubt, and describes that as a gap."""
        archive = self._describe(self._new_chain().follow(before=index), None)
        known_index = max(archive["known_index"], archive["last_index"] + 1)
        return {**archive, "gap": cause, "is_ambiguous": True, "known_index": known_index}

    def _unreadable_repeats(self, chain: Chain) -> t.Iterator[tuple[Name, Name]]:
        """Yields each increment of the chain for which its series has an unreadable one with the same first entry."""
        used = {(header.name.series, header.first): header.name for header in chain.headers}
        for name in sorted(self._found.paths, key=lambda name: name.first):
            if (name.series, name.first) in used and not self._found.headers(name):
                yield used[name.series, name.first], name

    def _fork_of(self, chain: Chain) -> Fork | None:
        """Compares a chain with the cluster's other increments. Warns of those of other clusters with its IDs."""
        unused = self._unused_headers(chain)
        conflicts = list(ChainComparison(chain, self._found, self._selection).among(unused))
        # A backup of unknown age may precede any increment.
        related = of_same_lifetime(unused, chain.headers, chain.start, self._selection.taken_at or 0)
        for conflict in conflicts:
            if conflict.rival not in related:
                self._warn_of_series(conflict.rival.name)
        later = [header for header in unused if header.last > chain.reached]
        return fork_of(chain.headers, [conflict for conflict in conflicts if conflict.rival in related], later)

    def _unused_headers(self, chain: Chain) -> list[Header]:
        """Returns the headers of the cluster's intact increments that may contradict the chain."""
        end = chain.headers[-1] if chain.headers else None
        names = list(self._selection.earlier(chain.start))
        for series in self._selection.beyond(chain.start):
            # A directory may have the increments of many clusters.
            if all(self._selection.is_of_cluster(header, end) for header in self._found.headers(series[-1])):
                names += series
        used = set(chain.headers)
        headers = (header for name in names for header in self._found.headers(name))
        return [header for header in headers if header not in used and self._selection.is_of_cluster(header, end)]

    def _describe(self, chain: Chain, fork: Fork | None) -> ArchiveData:
        """Describes the chain of increments, and any gap between its end and later increments."""
        last = chain.headers[-1] if chain.headers else None
        forked = {header.name for header in fork.others} if fork else set()
        beyond = ([name for name in series if name not in forked] for series in self._selection.beyond(chain.reached))
        unreached = [series for series in beyond if series and self._shows_gap(series[-1], last)]
        return {
            "sha256": file_digest(self._bundle_path),
            "is_related": any(name.member_id in self._request.wanted.member_ids for name in self._found.paths),
            "count": len(chain.headers),
            "directories": sorted({os.path.dirname(self._found.path_of(header)) for header in chain.headers}),
            "last_index": chain.reached,
            "last_digest": last.last_digest if last else "",
            "last_term": last.term if last else chain.ending.term,
            "revision": (last.last_revision or 0) if last else chain.ending.revision,
            "current_at": chain.timeline.current_at(chain.headers, self._request.until),
            "begins_at": chain.timeline.begins_at,
            "ends_at": chain.timeline.ends_at,
            "clock_stepped_back": chain.timeline.clock_stepped_back,
            "moment": chain.timeline.moment,
            "gap": self._gap_text(chain) if unreached else "",
            "known_index": max((series[-1].last for series in unreached), default=chain.reached),
            "fork": fork.text if fork else "",
            "is_ambiguous": False,
        }

    def _gap_text(self, chain: Chain) -> str:
        """Returns why the chain does not reach the later increments."""
        missing = f"the increment with entry {chain.reached + 1} is missing in {self._request.directory}"
        return "; ".join(chain.problems) or missing

    def _shows_gap(self, name: Name, last: Header | None) -> bool:
        """Returns whether an unused increment has later writes of this cluster. If it has not, adds a warning."""
        if self._selection.shows_gap(name, next(iter(self._found.headers(name)), None), last):
            return True
        self._warn_of_series(name)
        return False

    def _warn_of_series(self, name: Name) -> None:
        warning = f"The increments {name.backup}.{name.member_id}.* do not continue this backup."
        if warning not in self.warnings:
            self.warnings.append(warning)
