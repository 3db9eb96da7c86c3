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
from ..state.peer_urls import addresses
from ..state.projection import without_nospace
from ..state.quorum import applied_index, is_healthy, quorum_of

SECONDS_PER_DAY = 86400
DEFAULT_HOST_KEEP = 7
_RECENT_SECONDS = 3600


class Snapshot(t.NamedTuple):
    """The metadata of a verified snapshot file. Unknown values are None.

    `sha256` covers the whole file. `keys` counts every revision of a key. `hash` is etcd's KV hash at `revision`,
    which only some records have. `member` names the source member. `taken_at` is a timestamp such as
    2026-12-18T02:00:00Z. `key_count` is the number of keys that a client would read, if they were counted.
    `is_stale` says that no quorum has confirmed that the data was current and correct at that time.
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
    key_count: int | None = None
    is_stale: bool | None = None

    @property
    def peer_addresses(self) -> frozenset[str]:
        return addresses([url for member in self.members or () for url in member.peer_urls])


def snapshot_sources(cluster: Cluster) -> tuple[Member, ...] | Refusal:
    """Returns the members to request a snapshot from, in order of preference.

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
        return tuple(responding)
    quorum = quorum_of(cluster)
    return Refusal(
        codes.NO_QUORUM,
        f"cannot take a snapshot because no voting member responds: {quorum}",
        "Start a member. If none can be started, take a snapshot from a member's data directory.",
        before=quorum,
    )


class StoredSnapshot(t.NamedTuple):
    """A stored snapshot, as described by its metadata file. `age` is in seconds; `revision` is None if unknown.

    `written` is the file's modification time, which orders snapshots taken in the same second. `day` numbers the UTC
    days.
    """

    path: str
    cluster_id: str
    age: float
    revision: int | None = None
    written: float = 0.0
    day: int = 0
    is_stale: bool = False


class Retention(t.NamedTuple):
    """The number of snapshots to keep, including the newest, and their maximum age. None means no limit.

    Beyond `keep`, the first snapshot stays for each of the last `daily` days that have one, as does any snapshot
    that is younger than `min_age` seconds. Whatever one of the `earlier` retentions would keep stays too.
    """

    keep: int | None = None
    days: float | None = None
    daily: int = 0
    min_age: float = 0
    earlier: tuple[Retention, ...] = ()


def host_retention(keep: int | None, days: float | None, earlier: t.Iterable[Retention] = ()) -> Retention:
    """Returns the retention of scheduled backups, in which frequent or extra ones cannot displace all earlier ones.

    Without either limit, that is the default. It spares what the `earlier` retentions, which the user has set, keep.
    """
    if keep is None and days is None:
        return Retention(DEFAULT_HOST_KEEP, daily=DEFAULT_HOST_KEEP, min_age=_RECENT_SECONDS, earlier=tuple(earlier))
    return Retention(keep, days, daily=min(keep or 0, DEFAULT_HOST_KEEP))


def expired_snapshots(
    stored: t.Sequence[StoredSnapshot],
    current: StoredSnapshot,
    retention: Retention,
    diverged: t.Callable[[str, str], bool] = lambda *_: False,
) -> tuple[str, ...]:
    """Returns the paths of the snapshots to delete, the oldest last.

    `current` is the snapshot that was just taken or verified; if it is in `stored`, the age there applies. It is always
    retained, as are the newest snapshot, snapshots of other or unknown clusters, and snapshots from before a rebuild.
    If it is stale, nothing expires.
    `diverged` takes the paths of an older and a newer snapshot and returns whether their contents conflict.
    """
    if current.cluster_id == "" or any(snapshot.is_stale for snapshot in stored if snapshot.path == current.path):
        return ()
    newest_first = _cluster_snapshots(stored, current)
    expired = [snapshot for snapshot in _beyond_retention(newest_first, retention) if snapshot.path != current.path]
    for earlier in retention.earlier:
        beyond_earlier = set(_beyond_retention(newest_first, earlier))
        expired = [snapshot for snapshot in expired if snapshot in beyond_earlier]
    if not expired:
        return ()
    protected = set(_protected_by_rebuild(newest_first, diverged))
    return tuple(snapshot.path for snapshot in expired if snapshot not in protected)


def _cluster_snapshots(stored: t.Sequence[StoredSnapshot], current: StoredSnapshot) -> list[StoredSnapshot]:
    """Returns the current snapshot and the stored snapshots of its cluster, the newest first."""
    snapshots = list(stored)
    if not any(snapshot.path == current.path for snapshot in stored):
        snapshots.append(current)
    return sorted(
        (snapshot for snapshot in snapshots if snapshot.cluster_id == current.cluster_id),
        key=lambda snapshot: (snapshot.age, snapshot.path != current.path, -snapshot.written, snapshot.path),
    )


def _beyond_retention(newest_first: t.Sequence[StoredSnapshot], retention: Retention) -> t.Iterator[StoredSnapshot]:
    """Yields the snapshots that are too old, or that enough newer ones have displaced. A stale one displaces none."""
    first_by_day = {snapshot.day: snapshot for snapshot in newest_first if not snapshot.is_stale}
    daily = list(first_by_day.values())[: retention.daily]
    newer_count = 0
    for snapshot in newest_first:
        is_too_old = retention.days is not None and snapshot.age > retention.days * SECONDS_PER_DAY
        is_displaced = retention.keep is not None and newer_count >= retention.keep
        # Among today's recent snapshots, the number to keep is exact.
        is_recent = snapshot.day == newest_first[0].day and snapshot.age < _RECENT_SECONDS
        is_spared = (snapshot in daily and not is_recent) or 0 <= snapshot.age < retention.min_age
        if newer_count and (is_too_old or (is_displaced and not is_spared)):
            yield snapshot
        if not snapshot.is_stale:
            newer_count += 1


def _protected_by_rebuild(
    newest_first: t.Sequence[StoredSnapshot], diverged: t.Callable[[str, str], bool]
) -> t.Sequence[StoredSnapshot]:
    """Returns all snapshots from before the cluster was last rebuilt, and the first two since; none without a rebuild.

    Hosts that lost their data and are deployed again have the ID of the old cluster, because etcd computes it from the
    peer URLs and the token. A single snapshot from a lagging member also has a lower revision, but is no rebuild.
    """
    for position, older in enumerate(newest_first[1:], start=1):
        start = max(position - 2, 0)
        successors = newest_first[start:position]
        was_reset = older.revision is not None and _revision_was_reset(older.revision, successors)
        if was_reset or diverged(older.path, successors[-1].path):
            # Later runs need the successors to detect the rebuild again.
            return newest_first[start:]
    return ()


def _revision_was_reset(revision: int, successors: t.Sequence[StoredSnapshot]) -> bool:
    """Returns whether a cluster started over after a snapshot at `revision`, because its later revisions are lower.

    `successors` has the one or two next snapshots, the newest first.
    """
    # One far lower revision is enough, because the cluster may be refilled before the snapshot after it.
    if _is_below(successors[-1], revision // 2):
        return True
    return all(_is_below(snapshot, revision) for snapshot in successors)


def _is_below(snapshot: StoredSnapshot, revision: int) -> bool:
    return snapshot.revision is not None and snapshot.revision < revision
