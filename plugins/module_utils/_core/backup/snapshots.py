# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Snapshots of a cluster as files: what one holds, which member gives the best one, and which old ones may go."""

from __future__ import annotations

import typing as t

from ..member.leadership import without_nospace
from ..refusals import refusal as codes
from ..refusals.preconditions import is_one_cluster
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from ..state.quorum import applied_index, is_healthy, quorum_of, unhealthy_reason

SECONDS_PER_DAY = 86400


class Snapshot(t.NamedTuple):
    """A file that was found to be whole, and what it holds. What cannot be had is None.

    `sha256` is that of the whole file, `keys` counts every revision of a key, and `hash` is etcd's own, of all keys at
    `revision`, compacted up to `compacted_revision`. `member` is the name of the member that gave it. `taken_at` is
    text such as 2026-12-18T02:00:00Z.
    """

    path: str
    size: int
    sha256: str
    revision: int | None = None
    compacted_revision: int | None = None
    keys: int | None = None
    hash: int | None = None
    cluster_id: str | None = None
    cluster_version: str | None = None
    storage_version: str | None = None
    member: str | None = None
    members: tuple[Member, ...] | None = None
    authentication: bool | None = None
    taken_at: str | None = None


class Source(t.NamedTuple):
    """A member that can give a snapshot; `warning` says what may be missing in it."""

    member: Member
    warning: str = ""


def sources_of(cluster: Cluster) -> tuple[Source, ...] | Refusal:
    """The members to ask for a snapshot, the best one first.

    Healthy followers, the one that has applied most before the others, then the leader, since a snapshot is work for
    the disk. Whoever else answers comes last: a snapshot of a cluster in trouble is worth most.
    """
    refusal = is_one_cluster(cluster)
    if refusal:
        return refusal
    # A member whose disk is full can be read as well as before.
    cluster = without_nospace(cluster)
    answering = sorted(
        (voter for voter in cluster.voters if cluster.status_of(voter.member_id)),
        key=lambda voter: (
            not is_healthy(cluster, voter),
            voter.member_id == cluster.leader_id,
            -applied_index(cluster, voter),
            voter.member_id,
        ),
    )
    if answering:
        return tuple(Source(voter, _warning(cluster, voter)) for voter in answering)
    quorum = quorum_of(cluster)
    return Refusal(
        codes.NO_QUORUM,
        f"no voter answers that could give a snapshot: {quorum}",
        "Start one of the members. If none can be started, make a snapshot of the data directory of one.",
        before=quorum,
    )


def _warning(cluster: Cluster, voter: Member) -> str:
    reason = unhealthy_reason(cluster, voter)
    return f"{voter.label} {reason}, so the snapshot may not hold what the other members have" if reason else ""


class Kept(t.NamedTuple):
    """A snapshot in the directory, as the file beside it says; `age` in seconds, `revision` None if it is not known.

    `written` is the modification time of the file, which orders the snapshots of one second.
    """

    path: str
    cluster_id: str
    age: float
    revision: int | None = None
    written: float = 0.0


class Retention(t.NamedTuple):
    """How many snapshots stay, the newest included, and for how many days; None for any number."""

    keep: int | None = None
    days: float | None = None


def outdated(
    kept: t.Sequence[Kept], this: Kept, retention: Retention, diverged: t.Callable[[str, str], bool] = lambda *_: False
) -> tuple[str, ...]:
    """The paths of the snapshots that may go, the oldest last.

    `this` is the one that was taken or checked, which is whole: it stays, and so does the newest of all, which may be
    another one. If it is among `kept`, its age is the one there. Of other clusters, and where the cluster is not known,
    all stay. So do all from before the cluster was rebuilt. `diverged` gets the paths of an older and a newer snapshot,
    and says whether their contents contradict each other.
    """
    ranked = sorted(
        (one for one in _with(kept, this) if one.cluster_id == this.cluster_id != ""),
        key=lambda one: (one.age, one.path != this.path, -one.written, one.path),
    )
    expired = [
        one
        for number, one in enumerate(ranked[1:], start=2)
        if one.path != this.path
        and (
            (retention.keep is not None and number > retention.keep)
            or (retention.days is not None and one.age > retention.days * SECONDS_PER_DAY)
        )
    ]
    protected = set(_protected_by_rebuild(ranked, diverged) if expired else ())
    return tuple(one.path for one in expired if one not in protected)


def _protected_by_rebuild(ranked: t.Sequence[Kept], diverged: t.Callable[[str, str], bool]) -> t.Sequence[Kept]:
    """All snapshots from before the latest rebuild, and the first two after it, by which later runs detect it again.

    Hosts that lost their data and are deployed again have the ID of the old cluster, because etcd computes it from the
    peer URLs and the token. A single snapshot from a lagging member also has a lower revision, but is no rebuild.
    """
    for number, older in enumerate(ranked[1:], start=1):
        first = max(number - 2, 0)
        after = ranked[first:number]
        if (older.revision is not None and _began_anew(older.revision, after)) or diverged(older.path, after[-1].path):
            return ranked[first:]
    return ()


def _began_anew(revision: int, after: t.Sequence[Kept]) -> bool:
    """Whether two snapshots in a row are below, or the next one is far below: it may have been filled again since."""
    return _is_below(after[-1], revision // 2) or all(_is_below(one, revision) for one in after)


def _is_below(snapshot: Kept, revision: int) -> bool:
    return snapshot.revision is not None and snapshot.revision < revision


def _with(kept: t.Sequence[Kept], this: Kept) -> tuple[Kept, ...]:
    return tuple(kept) if any(one.path == this.path for one in kept) else (*kept, this)
