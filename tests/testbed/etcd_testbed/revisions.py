# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Checks consistency by revisions, in one pass and without a search.

Every etcd response carries the store revision, and each key is written once. A response that contradicts the final
store or an earlier response is therefore a violation. Unknown outcomes need no branching, because the final store
resolves them.
"""

from __future__ import annotations

from bisect import bisect_left
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import accumulate
from typing import Literal


@dataclass(frozen=True)
class Observation:
    """A completed operation. Times are from ``time.monotonic``."""

    key: str
    revision: int | None
    """The modification revision that was written or read, or ``None`` if a read found no key."""
    called: float
    answered: float
    header_revision: int
    """The store revision in the response header."""
    kind: Literal["write", "read"] = "write"
    attempts: int = 1
    """Number of attempts. An earlier attempt may be applied after the acknowledged one."""


@dataclass(frozen=True)
class Violation:
    """A response that violates linearizability."""

    rule: Literal["lost", "phantom", "stale", "missed", "same revision twice"]
    key: str
    detail: str


class ToldRevisions:
    """The highest revision observed by any client over time. A later request must not see an older one."""

    def __init__(self, answers: Iterable[tuple[float, int]]) -> None:
        """``answers`` holds the time and revision of each response."""
        ordered = sorted(answers)
        self._times = [answered for answered, _ in ordered]
        self._newest = list(accumulate((revision for _, revision in ordered), max))

    def before(self, moment: float) -> int:
        """Returns the highest revision observed before ``moment``, or 0."""
        count = bisect_left(self._times, moment)
        return self._newest[count - 1] if count else 0

    def first_told(self, revision: int) -> float | None:
        """Returns when this revision or a newer one was first observed, or ``None``."""
        position = bisect_left(self._newest, revision)
        return self._times[position] if position < len(self._times) else None


def violations(
    observed: Iterable[Observation], store: Mapping[str, int], asked: Iterable[str] | None = None
) -> list[Violation]:
    """Checks the completed operations against the final store, which maps keys to modification revisions.

    ``asked`` lists the keys of all attempted writes. Without it, phantom keys are not detected.
    """
    answers = sorted(observed, key=lambda one: one.answered)
    writes = [one for one in answers if one.kind == "write"]
    return [
        *_lost(writes, store),
        *_duplicate_revisions(writes),
        *_stale(answers),
        *_missed(answers, store),
        *_phantoms(store, asked),
    ]


def _lost(writes: Sequence[Observation], store: Mapping[str, int]) -> Iterable[Violation]:
    for write in writes:
        found = store.get(write.key)
        again = write.attempts > 1 and found is not None and write.revision is not None and found > write.revision
        if found != write.revision and not again:
            yield Violation(
                "lost", write.key, f"acknowledged at revision {write.revision}, the store has {found or 'no such key'}"
            )


def _duplicate_revisions(writes: Sequence[Observation]) -> Iterable[Violation]:
    owner: dict[int | None, str] = {}
    for write in writes:
        if owner.setdefault(write.revision, write.key) != write.key:
            yield Violation(
                "same revision twice", write.key, f"revision {write.revision} was also given to {owner[write.revision]}"
            )


def _stale(answers: Sequence[Observation]) -> Iterable[Violation]:
    output = ToldRevisions((one.answered, one.header_revision) for one in answers)
    for one in answers:
        known = output.before(one.called)
        needed = known + (one.kind == "write")
        if one.header_revision < needed:
            yield Violation(
                "stale",
                one.key,
                f"a {one.kind} was answered at revision {one.header_revision} after revision {known} was known",
            )


def _missed(answers: Sequence[Observation], store: Mapping[str, int]) -> Iterable[Violation]:
    for read in answers:
        written = store.get(read.key)
        if read.kind == "read" and read.revision is None and written is not None and written <= read.header_revision:
            yield Violation(
                "missed", read.key, f"read as absent at revision {read.header_revision}, written at {written}"
            )


def _phantoms(store: Mapping[str, int], asked: Iterable[str] | None) -> Iterable[Violation]:
    if asked is not None:
        for key in sorted(set(store) - set(asked)):
            yield Violation("phantom", key, "no client wrote it")
