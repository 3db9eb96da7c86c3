# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the members have the same data, from their revisions and their key-value hashes."""

from __future__ import annotations

import itertools
import typing as t

from ..refusals import terms
from ..refusals.advice import Advice, Text, advise, in_order
from ..state.finding import Finding
from ..state.model import Cluster, Status
from .concerns import name_of
from .sides import founders, sides_of, wrong_copies

# Consecutive status responses, by member ID.
Readings = t.Mapping[int, t.Sequence[Status]]
Pair = t.Tuple[int, int]

DIFFERS = "data_differs"
GUIDE = "docs/guides/troubleshooting.md#members-with-different-data"
REVISIONS_UNSETTLED = Finding(
    "data_not_compared",
    "The members' revisions were not compared: they changed too fast, or a member lags.",
    "Run this again under less load.",
)


def not_compared(reason: str, next_step: Text = "Run this again when all members are healthy.") -> Finding:
    return Finding("data_not_compared", f"The members' keys and values were not compared: {reason}.", next_step)


def revision_unread(name: str, error: str) -> Finding:
    return Finding("data_not_compared", f"The revision of {name} was not compared: {error}.", "Run this again.", name)


def hash_failed(name: str, error: str) -> Finding:
    """A timeout or a lack of memory looks the same as a crash on a damaged page."""
    rebuild = advise(" Only a panic in bbolt or mvcc shows damage. In that case, rebuild it ({}).", terms.rebuild(name))
    return Finding(
        "hash_failed",
        f"{name} failed while it hashed its database, so no further member was asked: {error}.",
        "Find the cause in its log." + Advice(rebuild, ""),
        name,
    )


def members_to_read(cluster: Cluster) -> list[int]:
    """The members that are known to share one raft log, unless the observation shows that their revisions agree."""
    if not cluster.has_quorum or cluster.is_split:
        return []
    # The applied index is 0 before etcd 3.4.
    statuses = [one for one in cluster.statuses if one.leader_id == cluster.leader_id and one.raft_applied_index]
    positions = {(one.raft_applied_index, one.revision) for one in statuses}
    return [one.member_id for one in statuses] if len(positions) > 1 else []


def revision_conflicts(readings: Readings) -> set[Pair]:
    """The pairs in which the first member has made fewer revisions than the second from the same raft entries."""
    return {(low, high) for low, high in itertools.permutations(readings, 2) if _lacks(readings[low], readings[high])}


def _lacks(low: t.Sequence[Status], high: t.Sequence[Status]) -> bool:
    """Compares bounds that hold under any load or lag, because a status is not atomic.

    etcd reads the revision before the indexes (server/etcdserver/api/v3rpc/maintenance.go Status). A revision therefore
    includes no entry after the commit index of its response, and every entry up to the applied index of the previous
    response. An entry adds at most one revision.
    """
    return any(
        after.revision + max(other.raft_index - before.raft_applied_index, 0) < other.revision
        for before, after in zip(low, low[1:])
        for other in high
    )


def revision_suspects(readings: Readings) -> set[Pair]:
    """The pairs that would conflict if a status were atomic and every entry a write. That is no proof."""

    def seems_to_lack(low: Status, high: t.Sequence[Status]) -> bool:
        other = min(high, key=lambda one: abs(one.raft_applied_index - low.raft_applied_index))
        return low.revision - low.raft_applied_index < other.revision - other.raft_applied_index

    return {
        (low, high)
        for low, high in itertools.permutations(readings, 2)
        if 2 * sum(seems_to_lack(one, readings[high]) for one in readings[low]) >= len(readings[low])
    }


def revision_differences(cluster: Cluster, readings: Readings) -> t.Iterator[Finding]:
    conflicts = revision_conflicts(readings)
    values = {
        number: f"revision {some[-1].revision} at applied index {some[-1].raft_applied_index}"
        for number, some in readings.items()
    }
    sides = sides_of(readings, lambda one, other: {(one, other), (other, one)}.isdisjoint(conflicts))
    evidence, wrong = _evidence(cluster, values), wrong_members(cluster, sides)
    if conflicts and not wrong:
        yield _undecided(cluster, "The members have different revisions after the same raft entries", sides, evidence)
    for number in wrong:
        name = name_of(cluster, number)
        if any(low == number and high not in wrong for low, high in conflicts):
            message = f"{name} has lost writes: after the same raft entries, its revision is below the majority's."
            yield Finding(DIFFERS, message, advise("Rebuild it ({}).", terms.rebuild(name)), name, evidence)
        else:
            yield Finding(
                DIFFERS,
                f"The revision of {name} is above the majority's after the same raft entries: it has applied writes "
                "twice, or the others have lost some.",
                in_order(
                    "Save its data (etcdctl snapshot save), and compare the keys. If the others lack writes, restore "
                    "that snapshot.",
                    advise("Otherwise, rebuild it ({}).", terms.rebuild(name)),
                ),
                name,
                evidence,
            )


def hash_differences(cluster: Cluster, hashes: t.Mapping[int, int], revision: int) -> t.Iterator[Finding]:
    """`hashes` is keyed by member ID. All cover the same range of revisions."""
    sides = sides_of(hashes, lambda one, other: hashes[one] == hashes[other])
    evidence = _evidence(cluster, {number: f"hash {value}" for number, value in hashes.items()})
    wrong = wrong_members(cluster, sides)
    if len(sides) > 1 and not wrong:
        yield _undecided(cluster, f"The members' data differs at revision {revision}", sides, evidence)
    for name in (name_of(cluster, number) for number in wrong):
        message = f"The data of {name} differs from that of the majority at revision {revision}."
        yield Finding(DIFFERS, message, advise("Rebuild it ({}).", terms.rebuild(name)), name, evidence)


def wrong_members(cluster: Cluster, sides: t.Sequence[t.Sequence[int]]) -> list[int]:
    """etcd's API does not show where a member's data came from, so one that has joined later may be a copy."""
    voters = [voter.member_id for voter in cluster.voters]
    wrong = wrong_copies(sides, voters, founders(cluster.cluster_id, voters))
    return sorted(wrong, key=lambda number: name_of(cluster, number))


def sides_text(sides: t.Iterable[t.Iterable[str]]) -> str:
    """Such as `n1 against n2, n3`."""
    return " against ".join(sorted(", ".join(sorted(side)) for side in sides))


def undecided(what: str, sides: t.Iterable[t.Iterable[str]], evidence: tuple[str, ...]) -> Finding:
    return Finding(
        DIFFERS,
        f"{what}: {sides_text(sides)}. It is unknown which side is right.",
        "Rebuild no member yet: a majority can be copies of one wrong database. Compare the keys of the sides (etcdctl "
        f"--endpoints=URL get '' --prefix --consistency=s), and repair the wrong one as described in {GUIDE}.",
        evidence=evidence,
    )


def _undecided(cluster: Cluster, what: str, sides: t.Iterable[t.Iterable[int]], evidence: tuple[str, ...]) -> Finding:
    return undecided(what, ([name_of(cluster, number) for number in side] for side in sides), evidence)


def _evidence(cluster: Cluster, values: t.Mapping[int, str]) -> tuple[str, ...]:
    return tuple(sorted(f"{name_of(cluster, number)}: {value}" for number, value in values.items()))
