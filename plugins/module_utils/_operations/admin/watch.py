# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Polls a cluster and reports changes as events."""

from __future__ import annotations

import typing as t

from ..._client import errors
from ..._client.errors import EtcdError
from ..._client.net.tls import client_context
from ..._core.health.events import (
    ACCESS_LOST,
    QUORUM_LOST,
    Event,
    WatchState,
    current_conditions,
    detect_events,
    unreachable_conditions,
)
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

# These indicate wrong connection settings, not an outage. A failed TLS handshake is ambiguous: a load balancer also
# aborts it when all members are down.
_CLIENT_ERRORS = frozenset(
    (errors.AUTH_FAILED, errors.AUTH_REQUIRED, errors.PERMISSION_DENIED, errors.TRANSPORT_UNAVAILABLE)
)


class Watch:
    """A poller that reports changes of a cluster's health as events.

    It remembers discovered members, so that polling continues after the configured endpoints are gone. Raises
    InvalidEndpoint, and TlsSettingsError for unusable files.
    """

    def __init__(self, connection: Connection, expires_within_days: float) -> None:
        client_context(connection)
        self._connection = connection
        self._within_days = expires_within_days
        self._pool = EndpointPool(connection)
        self._state = WatchState()
        self._has_responded = False

    def next_events(self) -> list[Data]:
        """Returns the events since the last poll, as plain data. Takes at most a few request timeouts.

        Raises EtcdError for wrong connection settings, unless an earlier poll succeeded.
        """
        try:
            cluster = observe(self._pool)
        except (EtcdError, Refused) as reason:
            is_client_error = isinstance(reason, EtcdError) and reason.code in _CLIENT_ERRORS
            if is_client_error and not self._has_responded:
                raise
            kind = ACCESS_LOST if is_client_error else QUORUM_LOST
            self._state, events = detect_events(self._state, unreachable_conditions(self._state, kind, str(reason)))
            return [_event_data(event, None) for event in events]
        self._has_responded = True
        expiring = expiring_certificates(self._connection, cluster, self._within_days)
        leader_label = cluster.leader.label if cluster.leader else ""
        leader = (cluster.leader_id, leader_label)
        labels = {member.label for member in cluster.members}
        self._state, events = detect_events(self._state, current_conditions(cluster, expiring), leader, labels)
        return [_event_data(event, cluster) for event in events]

    def close(self) -> None:
        self._pool.__exit__()


def _event_data(event: Event, cluster: Cluster | None) -> Data:
    """Serializes an event, with the cluster state if any member responds."""
    cluster_data: Data = {"cluster_id": None, "leader": None, "quorum": None, "members": []}
    if cluster is not None:
        cluster_data = {
            "cluster_id": hex_id(cluster.cluster_id),
            "leader": cluster.leader.label if cluster.leader else None,
            "quorum": quorum_data(quorum_of(cluster)),
            "members": [member_data(cluster, member) for member in cluster.members],
        }
    return {"kind": event.kind, "subject": event.subject, "message": event.message, **cluster_data}
