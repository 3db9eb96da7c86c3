# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Refuses to take the end of one backup's increments for the end of the cluster, if other files have later writes."""

from __future__ import annotations

import itertools
import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import advise, in_order
from ..refusals.refusal import Refusal
from ..state.times import utc_text
from .histories import Cluster, History
from .listing import Location
from .periods import last_saved_index, periods_of


class Reach(t.NamedTuple):
    """How far a replay from the backup at `path` gets. With `uses_wal`, that is the end of a member's WAL."""

    path: str
    member_ids: t.Collection[str]
    last_index: int
    uses_wal: bool


class Further(t.NamedTuple):
    """A location with later writes of a cluster, and the Unix time at which they end."""

    location: Location
    ends_at: float


def find_further(clusters: t.Sequence[Cluster], reach: Reach) -> Further | None:
    """Returns where the backup's cluster has later writes than the replay, if it has."""
    pairs = [(cluster, history) for cluster in clusters for history in cluster]
    # A cluster that was created again has the same members, so the file itself is better evidence.
    matches = [pair for pair in pairs if any(series.backup == reach.path for series in pair[1].series)]
    matches = matches or [pair for pair in pairs if not pair[1].member_ids.isdisjoint(reach.member_ids)]
    if not matches:
        return None
    cluster, history = matches[-1]
    # The WAL of a cluster that a restore has replaced is used only on request.
    last = history if reach.uses_wal else cluster[-1]
    if last is history and _last_written_index(history) <= reach.last_index:
        return None
    directory = _common_directory(series.directory for series in (*history.series, *last.series))
    # A search of the root directory would read the whole file system.
    directory = directory or max(last.series, key=lambda series: series.last_index).directory
    needs_label = len(clusters) > 1 or last is not cluster[-1]
    return Further(Location(directory, last.label if needs_label else ""), last.ends_at)


def _common_directory(directories: t.Iterable[str]) -> str:
    levels = zip(*(directory.split("/") for directory in directories))
    return "/".join(names[0] for names in itertools.takewhile(lambda names: len(set(names)) == 1, levels))


def _last_written_index(history: History) -> int:
    return max([last_saved_index(history), *(period.last_index for period in periods_of(history))])


def with_other_directories(gap: Refusal, further: Further, reach: Reach) -> Refusal:
    """Returns the refusal for a gap in a backup's increments, with the advice to try other hosts' files first."""
    if further.location.directory == reach.path.rpartition("/")[0]:
        return gap
    first = advise("Use the files of all hosts, with {}.", terms.setting("src", further.location.text))
    return gap._replace(next_step=in_order(first, gap.next_step))


def further_refusal(further: Further, reach: Reach) -> Refusal:
    return Refusal(
        codes.LATER_WRITES_EXIST,
        f"a replay from {reach.path} ends with entry {reach.last_index}, but other files in "
        f"{further.location.directory} have later writes, up to {utc_text(int(further.ends_at))}",
        advise(
            "For the latest state, use {}. To lose those writes instead, use {}.",
            terms.setting("src", further.location.text),
            terms.accept(codes.LATER_WRITES_EXIST),
        ),
    )
