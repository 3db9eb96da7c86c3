# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The record that a restore leaves in the new cluster's database. Every later snapshot and increment carries it."""

from __future__ import annotations

import json
import types
import typing as t


class Origin(t.NamedTuple):
    """How the cluster `cluster_id` with this `name` was made from a snapshot of the cluster `restored_from`.

    `replaces` has the clusters that it succeeds, each with the last Raft index that the restore knew of. It has revoked
    the leases with a TTL below `min_lease_ttl`, which takes `revoking_revisions` revisions.
    """

    cluster_id: str = ""
    name: str = ""
    restored_from: str = ""
    replaces: t.Mapping[str, int] = types.MappingProxyType({})
    min_lease_ttl: int = 0
    revoking_revisions: int = 0

    @property
    def text(self) -> str:
        return json.dumps({**self._asdict(), "replaces": dict(self.replaces)}, sort_keys=True)


def parse_origin(text: str, cluster_id: str = "") -> Origin:
    """Returns the origin in a stored record, or an empty one if there is none or it is unreadable.

    Another tool's restore copies the record to a new cluster, so it counts only if it has the `cluster_id`, if known.
    """
    try:
        fields = json.loads(text)
        origin = Origin(
            cluster_id=str(fields["cluster_id"]),
            name=str(fields["name"]),
            restored_from=str(fields["restored_from"]),
            replaces={replaced: int(index) for replaced, index in fields["replaces"].items()},
            min_lease_ttl=int(fields["min_lease_ttl"]),
            revoking_revisions=int(fields["revoking_revisions"]),
        )
    except (ValueError, LookupError, TypeError, AttributeError, OverflowError, RecursionError):
        return Origin()
    return origin if cluster_id in ("", origin.cluster_id) else Origin()


def replaced_by_snapshot(
    cluster_id: str, member_ids: t.Iterable[str], raft_index: int, origin_text: str
) -> dict[str, int]:
    """Returns the clusters that a restore succeeds, as far as its snapshot shows: its own, and those before it.

    The snapshot's members stand for its cluster if the `cluster_id` is unknown.
    """
    own = dict.fromkeys([cluster_id] if cluster_id else member_ids, raft_index)
    return {**parse_origin(origin_text, cluster_id).replaces, **own}
