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
        """Indexes ``answers``, which holds the time and revision of each response."""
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
    answers = sorted(observed, key=lambda answer: answer.answered)
    writes = [answer for answer in answers if answer.kind == "write"]
    return [
        *_lost_writes(writes, store),
        *_duplicate_revisions(writes),
        *_stale_responses(answers),
        *_missed_writes(answers, store),
        *_phantom_keys(store, asked),
    ]


def _lost_writes(writes: Sequence[Observation], store: Mapping[str, int]) -> Iterable[Violation]:
    """Yields a violation for each acknowledged write that the final store lacks or has at a wrong revision."""
    for write in writes:
        stored_revision = store.get(write.key)
        was_applied_again = (
            write.attempts > 1
            and stored_revision is not None
            and write.revision is not None
            and stored_revision > write.revision
        )
        if stored_revision != write.revision and not was_applied_again:
            yield Violation(
                "lost",
                write.key,
                f"acknowledged at revision {write.revision}, the store has {stored_revision or 'no such key'}",
            )


def _duplicate_revisions(writes: Sequence[Observation]) -> Iterable[Violation]:
    """Yields a violation for each write that was acknowledged with the revision of another key."""
    owner: dict[int | None, str] = {}
    for write in writes:
        if owner.setdefault(write.revision, write.key) != write.key:
            yield Violation(
                "same revision twice", write.key, f"revision {write.revision} was also given to {owner[write.revision]}"
            )


def _stale_responses(answers: Sequence[Observation]) -> Iterable[Violation]:
    """Yields a violation for each response whose revision is too old, given those observed before its request."""
    observed_revisions = ToldRevisions((answer.answered, answer.header_revision) for answer in answers)
    for answer in answers:
        known = observed_revisions.before(answer.called)
        minimum_revision = known + (answer.kind == "write")
        if answer.header_revision < minimum_revision:
            yield Violation(
                "stale",
                answer.key,
                f"a {answer.kind} was answered at revision {answer.header_revision} after revision {known} was known",
            )


def _missed_writes(answers: Sequence[Observation], store: Mapping[str, int]) -> Iterable[Violation]:
    """Yields a violation for each read that found no key, although the key existed at the read's revision."""
    for read in answers:
        written = store.get(read.key)
        if read.kind == "read" and read.revision is None and written is not None and written <= read.header_revision:
            yield Violation(
                "missed", read.key, f"read as absent at revision {read.header_revision}, written at {written}"
            )


def _phantom_keys(store: Mapping[str, int], asked: Iterable[str] | None) -> Iterable[Violation]:
    """Yields a violation for each stored key that no client tried to write. Yields none if ``asked`` is ``None``."""
    if asked is not None:
        for key in sorted(set(store) - set(asked)):
            yield Violation("phantom", key, "no client wrote it")
