# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Snapshot metadata, source member selection and retention."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals.preconditions import check_single_cluster
from ..refusals.refusal import Refusal
from ..state.model import Cluster, Member
from ..state.projection import without_nospace
from ..state.quorum import applied_index, is_healthy, quorum_of, unhealthy_reason

SECONDS_PER_DAY = 86400


class Snapshot(t.NamedTuple):
    """The metadata of a verified snapshot file. Unknown values are None.

    `sha256` covers the whole file. `keys` counts every revision of a key. `hash` is etcd's KV hash at `revision`,
    compacted up to `compacted_revision`. `member` names the source member. `taken_at` is a timestamp such as
    2026-12-18T02:00:00Z.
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
    """A member that can provide a snapshot. `warning` is set if its data may be incomplete."""

    member: Member
    warning: str = ""


def snapshot_sources(cluster: Cluster) -> tuple[Source, ...] | Refusal:
    """The members to request a snapshot from, in order of preference.

    Healthy followers come first, by applied index, and then the leader, because a snapshot loads the disk. Unhealthy
    members that respond are the last resort, because a failing cluster needs a snapshot most.
    """
    refusal = check_single_cluster(cluster)
    if refusal:
        return refusal
    # A member with a NOSPACE alarm can still be read.
    cluster = without_nospace(cluster)
    responding = sorted(
        (voter for voter in cluster.voters if cluster.status_of(voter.member_id)),
        key=lambda voter: (
            not is_healthy(cluster, voter),
            voter.member_id == cluster.leader_id,
            -applied_index(cluster, voter),
            voter.member_id,
        ),
    )
    if responding:
        return tuple(Source(voter, _warning(cluster, voter)) for voter in responding)
    quorum = quorum_of(cluster)
    return Refusal(
        codes.NO_QUORUM,
        f"cannot take a snapshot because no voting member responds: {quorum}",
        "Start a member. If none can be started, take a snapshot from a member's data directory.",
        before=quorum,
    )


def _warning(cluster: Cluster, voter: Member) -> str:
    reason = unhealthy_reason(cluster, voter)
    return f"{voter.label} {reason}, so the snapshot may lack writes that other members have" if reason else ""


class StoredSnapshot(t.NamedTuple):
    """A stored snapshot, as described by its metadata file. `age` is in seconds; `revision` is None if unknown.

    `written` is the file's modification time, which orders snapshots taken in the same second.
    """

    path: str
    cluster_id: str
    age: float
    revision: int | None = None
    written: float = 0.0


class Retention(t.NamedTuple):
    """The number of snapshots to keep, including the newest, and their maximum age. None means no limit."""

    keep: int | None = None
    days: float | None = None


def expired_snapshots(
    kept: t.Sequence[StoredSnapshot],
    this: StoredSnapshot,
    retention: Retention,
    diverged: t.Callable[[str, str], bool] = lambda *_: False,
) -> tuple[str, ...]:
    """The paths of the snapshots to delete, the oldest last.

    `this` is the snapshot that was just taken or verified; if it is in `kept`, the age there applies. It is always
    retained, as are the newest snapshot, snapshots of other or unknown clusters, and snapshots from before a rebuild.
    `diverged` takes the paths of an older and a newer snapshot and returns whether their contents conflict.
    """
    ranked = sorted(
        (one for one in _including(kept, this) if one.cluster_id == this.cluster_id != ""),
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


def _protected_by_rebuild(
    ranked: t.Sequence[StoredSnapshot], diverged: t.Callable[[str, str], bool]
) -> t.Sequence[StoredSnapshot]:
    """All snapshots from before the latest rebuild, and the first two after it, by which later runs detect it again.

    Hosts that lost their data and are deployed again have the ID of the old cluster, because etcd computes it from the
    peer URLs and the token. A single snapshot from a lagging member also has a lower revision, but is no rebuild.
    """
    for number, older in enumerate(ranked[1:], start=1):
        first = max(number - 2, 0)
        after = ranked[first:number]
        if (older.revision is not None and _revision_was_reset(older.revision, after)) or diverged(
            older.path, after[-1].path
        ):
            return ranked[first:]
    return ()


def _revision_was_reset(revision: int, after: t.Sequence[StoredSnapshot]) -> bool:
    """Whether two consecutive snapshots have a lower revision, or the next is far lower (it may be refilled later)."""
    return _is_below(after[-1], revision // 2) or all(_is_below(one, revision) for one in after)


def _is_below(snapshot: StoredSnapshot, revision: int) -> bool:
    return snapshot.revision is not None and snapshot.revision < revision


def _including(kept: t.Sequence[StoredSnapshot], this: StoredSnapshot) -> tuple[StoredSnapshot, ...]:
    return tuple(kept) if any(one.path == this.path for one in kept) else (*kept, this)
