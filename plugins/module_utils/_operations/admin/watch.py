# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Watching a cluster: one look after the other, and what happened between them."""

from __future__ import annotations

import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._client.tls import client_context
from ..._core.health.events import ACCESS_LOST, QUORUM_LOST, Event, Known, happened, states_of, unseen
from ..._core.output.report import member_data, quorum_data
from ..._core.state.model import hex_id
from ..._core.state.quorum import quorum_of
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import Refused
from ..cluster.observe import observe
from ..tls.expiring import expiring_certificates

if t.TYPE_CHECKING:
    from ..._client.endpoint import Connection
    from ..._core.state.model import Cluster

Data = t.Dict[str, t.Any]

# Nobody is down: somebody has to correct how the cluster is reached. A handshake that fails proves nothing of the kind:
# a load balancer ends it, too, when all members behind it are dead.
_WRONG_CONNECTION = frozenset(
    (errors.AUTH_FAILED, errors.AUTH_REQUIRED, errors.PERMISSION_DENIED, errors.TRANSPORT_UNAVAILABLE)
)


class Watch:
    """Knows from look to look where the members were met, so it goes on when those at the given endpoints are gone.

    Raises InvalidEndpoint, and TlsSettingsError for files that cannot be used.
    """

    def __init__(self, connection: Connection, expires_within_days: float) -> None:
        client_context(connection)
        self._connection = connection
        self._within_days = expires_within_days
        self._pool = EndpointPool(connection)
        self._known = Known()
        self._was_seen = False

    def next_events(self) -> list[Data]:
        """What happened since the last look, as plain data. Takes at most a few request time-outs.

        Raises EtcdError for a connection that cannot work, as long as the cluster was never seen.
        """
        try:
            cluster = observe(self._pool)
        except (EtcdError, Refused) as reason:
            is_ours = isinstance(reason, EtcdError) and reason.code in _WRONG_CONNECTION
            if is_ours and not self._was_seen:
                raise
            kind = ACCESS_LOST if is_ours else QUORUM_LOST
            self._known, events = happened(self._known, unseen(self._known, kind, str(reason)))
            return [_data(event, None) for event in events]
        self._was_seen = True
        expiring = expiring_certificates(self._connection, cluster, self._within_days)
        leader = (cluster.leader_id, cluster.leader.label if cluster.leader else "")
        labels = {member.label for member in cluster.members}
        self._known, events = happened(self._known, states_of(cluster, expiring), leader, labels)
        return [_data(event, cluster) for event in events]

    def close(self) -> None:
        self._pool.__exit__()


def _data(event: Event, cluster: Cluster | None) -> Data:
    """An event with the cluster as it is; without it where nobody answers."""
    seen: Data = {"cluster_id": None, "leader": None, "quorum": None, "members": []}
    if cluster is not None:
        seen = {
            "cluster_id": hex_id(cluster.cluster_id),
            "leader": cluster.leader.label if cluster.leader else None,
            "quorum": quorum_data(quorum_of(cluster)),
            "members": [member_data(cluster, member) for member in cluster.members],
        }
    return {"kind": event.kind, "subject": event.subject, "message": event.message, **seen}
