# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes how far a file or a member reaches in the history of its cluster."""

from __future__ import annotations

import typing as t

from ..origin import Origin, parse_origin

# The kinds of sources.
BACKUP = "backup"
INCREMENT = "increment"
DATABASE = "database"
WAL = "wal"
# A directory that cannot be listed.
UNLISTED = "unlisted"


class KnownState(t.NamedTuple):
    """The state of a cluster that a file shows, even a damaged one. `host` is empty on the controller.

    The state ends with the Raft entry `raft_index` of `term`, at about the Unix time `time`. Unknown values are None.

    member_ids: some or all of the members that the cluster has had.
    member_id: the member whose data this is.
    is_stale: whether no quorum has confirmed that the state was current at that time.
    put_digests: pairs of a revision and a digest of its put, for a sample of the revisions, the lowest first.
    backup: the path of the backup that this state is or continues, if any.
    restore_from: the value of etcd_cluster_restore_from that leads to this state, if any does.
    """

    kind: str
    path: str
    cluster_id: str | None = None
    member_ids: t.Sequence[str] = ()
    raft_index: int | None = None
    term: int | None = None
    revision: int | None = None
    auth_revision: int | None = None
    time: float | None = None
    has_authentication: bool | None = None
    member_id: str | None = None
    is_stale: bool = False
    put_digests: t.Sequence[t.Sequence[int]] = ()
    origin_text: str = ""
    backup: str = ""
    restore_from: str = ""
    host: str = ""

    @property
    def origin(self) -> Origin:
        return parse_origin(self.origin_text, self.cluster_id or "")

    @property
    def label(self) -> str:
        return f"{self.path} on {self.host}" if self.host else self.path

    @property
    def is_identified(self) -> bool:
        """Whether anything shows which cluster this is."""
        return bool(self.cluster_id or self.member_ids)

    @property
    def rank(self) -> tuple[int, int, float]:
        """The key that sorts the states of one history, the earliest first. It proves nothing about two states."""
        return self.raft_index or 0, self.revision or 0, self.time or 0

    def is_same_cluster(self, other: KnownState) -> bool:
        """Returns whether two states are of one cluster: by their cluster IDs if known, or else by a shared member."""
        if self.cluster_id and other.cluster_id:
            return self.cluster_id == other.cluster_id
        return not set(self.member_ids).isdisjoint(other.member_ids)

    def is_replaced_by(self, other: KnownState) -> bool:
        """Returns whether the restore that has created the other's cluster has recorded that it succeeds this one."""
        return any(name in other.origin.replaces for name in (self.cluster_id, *self.member_ids))


def is_below(value: float | None, limit: float | None) -> bool:
    """Returns whether both values are known, and the first is lower."""
    return value is not None and limit is not None and value < limit


def is_at_most(value: float | None, limit: float | None) -> bool:
    """Returns whether both values are known, and the first is not higher."""
    return value is not None and limit is not None and value <= limit


def with_content(state: KnownState, content: KnownState) -> KnownState:
    """Completes a state that file names show with the `content` of its backup, which may end earlier."""
    state = state._replace(
        member_ids=tuple(sorted({*state.member_ids, *content.member_ids})), put_digests=content.put_digests
    )
    if state.kind != BACKUP or not is_at_most(state.raft_index, content.raft_index):
        return state
    return state._replace(
        term=content.term or state.term,
        revision=content.revision or state.revision,
        auth_revision=content.auth_revision or state.auth_revision,
        has_authentication=content.has_authentication,
    )


def with_known_identity(result: KnownState, known: t.Iterable[KnownState]) -> KnownState:
    """Adds the cluster ID and the members that other states of the same cluster show.

    Another tool's snapshot has no cluster ID, and may share no member with a later state that has one.
    """
    known = list(known)
    with_id = (state for state in (result, *known) if state.cluster_id and state.is_same_cluster(result))
    result = result._replace(cluster_id=next(with_id, result).cluster_id)
    member_ids = {member_id for state in known if state.is_same_cluster(result) for member_id in state.member_ids}
    return result._replace(member_ids=tuple(sorted({*result.member_ids, *member_ids})))
