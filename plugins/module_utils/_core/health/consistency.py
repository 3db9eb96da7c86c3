# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides whether the members have the same data, from their revisions and their key-value hashes."""

from __future__ import annotations

import itertools
import typing as t

from ..refusals import terms
from ..refusals.advice import Advice, Text, advise, in_order
from ..state.finding import Finding
from ..state.model import Cluster, Status
from ..state.quorum import delaying_disks
from .concerns import name_of
from .sides import founding_member_ids, group_into_sides, wrong_copies

# Consecutive status responses, by member ID.
Readings = t.Mapping[int, t.Sequence[Status]]
Pair = t.Tuple[int, int]

DIFFERS = "data_differs"
GUIDE = "docs/guides/troubleshooting.md#members-with-different-data"
_REVISIONS_UNSETTLED = Finding(
    "data_not_compared",
    "The members' revisions were not compared: they changed too fast, or a member lags.",
    "Run this again under less load.",
)


def not_compared(reason: str, next_step: Text = "Run this again when all members are healthy.") -> Finding:
    return Finding("data_not_compared", f"The members' keys and values were not compared: {reason}.", next_step)


def revision_unread(name: str, error: str) -> Finding:
    return Finding("data_not_compared", f"The revision of {name} was not compared: {error}.", "Run this again.", name)


def hash_failed(name: str, error: str) -> Finding:
    """Returns the finding for a member that failed while it hashed its database."""
    # A timeout or a lack of memory looks the same as a crash on a damaged page.
    rebuild = advise("Only a panic in bbolt or mvcc shows damage. In that case, rebuild it ({}).", terms.rebuild(name))
    return Finding(
        "hash_failed",
        f"{name} failed while it hashed its database, so no further member was asked: {error}.",
        in_order("Find the cause in its log.", Advice(rebuild, "")),
        name,
    )


def members_to_read(cluster: Cluster) -> list[int]:
    """Returns the IDs of the members whose revisions must be read repeatedly to compare them.

    These are the members known to share one Raft log. Empty if their revisions and applied indexes already match.
    """
    if not cluster.has_quorum or cluster.is_split:
        return []
    # The applied index is 0 before etcd 3.4.
    statuses = [
        status for status in cluster.statuses if status.leader_id == cluster.leader_id and status.raft_applied_index
    ]
    positions = {(status.raft_applied_index, status.revision) for status in statuses}
    if len(positions) <= 1:
        return []
    return [status.member_id for status in statuses]


def revision_conflicts(readings: Readings) -> set[Pair]:
    """Returns the ID pairs whose first member has made fewer revisions than the second from the same entries."""
    return {
        (low, high)
        for low, high in itertools.permutations(readings, 2)
        if _lacks_revisions(readings[low], readings[high])
    }


def _lacks_revisions(low: t.Sequence[Status], high: t.Sequence[Status]) -> bool:
    """Returns whether two members' consecutive statuses prove that `low` lacks revisions that `high` has made.

    A status is not atomic, so this compares bounds that hold under any load or lag.

    etcd reads the revision before the indexes (server/etcdserver/api/v3rpc/maintenance.go Status). A revision therefore
    includes no entry after the commit index of its response, and every entry up to the applied index of the previous
    response. An entry adds at most one revision.
    """
    for before, after in zip(low, low[1:]):
        for reference in high:
            unapplied_entries = max(reference.raft_index - before.raft_applied_index, 0)
            if after.revision + unapplied_entries < reference.revision:
                return True
    return False


def revision_suspects(readings: Readings) -> set[Pair]:
    """Returns the ID pairs whose first member seems to lack revisions of the second in at least half of its statuses.

    This is no proof: it assumes that a status is atomic, and that every Raft entry is a write.
    """
    suspects = set()
    for low, high in itertools.permutations(readings, 2):
        suspicious = sum(_seems_to_lack_revisions(status, readings[high]) for status in readings[low])
        if 2 * suspicious >= len(readings[low]):
            suspects.add((low, high))
    return suspects


def _seems_to_lack_revisions(status: Status, peer_statuses: t.Sequence[Status]) -> bool:
    """Returns whether a status has a lower revision for its applied index than the closest status of a peer."""
    closest = min(peer_statuses, key=lambda peer: abs(peer.raft_applied_index - status.raft_applied_index))
    return status.revision - status.raft_applied_index < closest.revision - closest.raft_applied_index


def unsettled_revisions(cluster: Cluster, suspects: t.Collection[Pair]) -> t.Iterator[Finding]:
    """Yields findings for the ID pairs whose suspected difference was neither proven nor dismissed."""
    suspect_ids = set(itertools.chain.from_iterable(suspects))
    delayed_ids = {member.member_id for member in cluster.members if delaying_disks(cluster, member)}
    # A slow disk explains only the findings that name a member that it delays.
    for member_id in sorted(suspect_ids & delayed_ids):
        yield revision_unread(name_of(cluster, member_id), "a slow disk delays it")
    if any(delayed_ids.isdisjoint(pair) for pair in suspects):
        yield _REVISIONS_UNSETTLED


def revision_differences(cluster: Cluster, readings: Readings) -> t.Iterator[Finding]:
    """Yields a finding for each member whose revision is wrong, or a single finding if the right side is unknown."""
    conflicts = revision_conflicts(readings)
    positions = {
        member_id: f"revision {statuses[-1].revision} at applied index {statuses[-1].raft_applied_index}"
        for member_id, statuses in readings.items()
    }
    sides = group_into_sides(readings, lambda first, second: {(first, second), (second, first)}.isdisjoint(conflicts))
    evidence = _evidence_lines(cluster, positions)
    wrong = wrong_members(cluster, sides)
    if conflicts and not wrong:
        yield _undecided_by_id(
            cluster, "The members have different revisions after the same raft entries", sides, evidence
        )
    for member_id in wrong:
        name = name_of(cluster, member_id)
        if any(low == member_id and high not in wrong for low, high in conflicts):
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
    """Yields a finding for each member whose hash is wrong, or a single finding if the right side is unknown.

    `hashes` is keyed by member ID. All cover the same range of revisions.
    """
    sides = group_into_sides(hashes, lambda first, second: hashes[first] == hashes[second])
    evidence = _evidence_lines(cluster, {member_id: f"hash {value}" for member_id, value in hashes.items()})
    wrong = wrong_members(cluster, sides)
    if len(sides) > 1 and not wrong:
        yield _undecided_by_id(cluster, f"The members' data differs at revision {revision}", sides, evidence)
    for member_id in wrong:
        name = name_of(cluster, member_id)
        message = f"The data of {name} differs from that of the majority at revision {revision}."
        yield Finding(DIFFERS, message, advise("Rebuild it ({}).", terms.rebuild(name)), name, evidence)


def wrong_members(cluster: Cluster, sides: t.Sequence[t.Sequence[int]]) -> list[int]:
    """Returns the IDs of the members with wrong data, given the IDs grouped by equal data. Empty if undecidable."""
    voters = [voter.member_id for voter in cluster.voters]
    # etcd's API does not show where a member's data came from, so one that has joined later may be a copy.
    wrong = wrong_copies(sides, voters, founding_member_ids(cluster.cluster_id, voters))
    return sorted(wrong, key=lambda member_id: name_of(cluster, member_id))


def sides_text(sides: t.Iterable[t.Iterable[str]]) -> str:
    """Formats groups of member names whose data differs, such as `n1 against n2, n3`."""
    return " against ".join(sorted(", ".join(sorted(side)) for side in sides))


def undecided_difference(summary: str, sides: t.Iterable[t.Iterable[str]], evidence: tuple[str, ...]) -> Finding:
    """Returns the finding for groups of members whose data differs, when it is unknown which group is right."""
    return Finding(
        DIFFERS,
        f"{summary}: {sides_text(sides)}. It is unknown which side is right.",
        "Rebuild no member yet: a majority can be copies of one wrong database. Compare the keys of the sides (etcdctl "
        f"--endpoints=URL get '' --prefix --consistency=s), and repair the wrong one as described in {GUIDE}.",
        evidence=evidence,
    )


def _undecided_by_id(
    cluster: Cluster, summary: str, sides: t.Iterable[t.Iterable[int]], evidence: tuple[str, ...]
) -> Finding:
    """Returns the finding for groups of member IDs whose data differs, when it is unknown which group is right."""
    return undecided_difference(
        summary, ([name_of(cluster, member_id) for member_id in side] for side in sides), evidence
    )


def _evidence_lines(cluster: Cluster, values: t.Mapping[int, str]) -> tuple[str, ...]:
    """Returns sorted `name: value` lines for values that are keyed by member ID."""
    return tuple(sorted(f"{name_of(cluster, member_id)}: {value}" for member_id, value in values.items()))
