# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads, writes and deletes the records of joins, which `_core/state/registrations.py` describes.

A failed request is ignored: an alarm blocks leases, and without a record the rules only assume less about a member.
"""

from __future__ import annotations

import typing as t
from contextlib import suppress
from dataclasses import replace

from ..._client.errors import EtcdError
from ..._core.state.registrations import UNASSIGNED_ID, has_registered_urls, is_joining, lease_id, lease_ttl

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint
    from ..._core.state.model import Cluster, Member
    from ..._core.state.steps import Step
    from ..cluster.endpoint_pool import EndpointPool


class Registry:
    """The records of joins that one run has read or written."""

    def __init__(self, pool: EndpointPool) -> None:
        self._pool = pool
        self._ttl_by_lease: dict[int, int] = {}

    def read(self, cluster: Cluster, members: t.Iterable[Member]) -> Cluster:
        """Returns the cluster with the records of these members."""
        ttls: dict[int, int] = {}
        endpoint = self._endpoint(cluster)
        if endpoint is None:
            return cluster
        with suppress(EtcdError):
            for member in members:
                for lease in _leases_of(cluster, member):
                    ttl = endpoint.lease_ttl(lease)
                    if ttl:
                        self._ttl_by_lease[lease] = ttl
                        ttls.setdefault(member.member_id, ttl)
        return replace(cluster, registration_ttls=ttls)

    def announce(self, cluster: Cluster, addition: Step) -> None:
        """Records an addition before it is sent, so that a killed run leaves no member without a record."""
        self._write(cluster, lease_id(cluster.cluster_id, UNASSIGNED_ID, addition.peer_urls), lease_ttl(addition.name))

    def confirm(self, cluster: Cluster, member: Member, name: str) -> None:
        """Ties the record of a member that has not started to its ID, and to the name with which it will start."""
        if member.is_started or not has_registered_urls(cluster, member):
            return
        assigned, unassigned = _leases_of(cluster, member)
        ttl = lease_ttl(name) if name else cluster.registration_ttls[member.member_id]
        self._write(cluster, assigned, ttl)
        if assigned in self._ttl_by_lease:
            self._delete(cluster, unassigned)

    def prune(self, cluster: Cluster) -> None:
        """Deletes the known records that belong to no joining member."""
        in_use = {lease for member in filter(is_joining, cluster.members) for lease in _leases_of(cluster, member)}
        for lease in set(self._ttl_by_lease) - in_use:
            self._delete(cluster, lease)

    def _write(self, cluster: Cluster, lease: int, ttl: int) -> None:
        endpoint = self._endpoint(cluster)
        if endpoint is None or self._ttl_by_lease.get(lease) == ttl:
            return
        with suppress(EtcdError):
            granted = endpoint.lease_ttl(lease)
            if granted != ttl:
                if granted:
                    endpoint.lease_revoke(lease)
                endpoint.lease_grant(lease, ttl)
            self._ttl_by_lease[lease] = ttl

    def _delete(self, cluster: Cluster, lease: int) -> None:
        endpoint = self._endpoint(cluster)
        if endpoint is not None and self._ttl_by_lease.pop(lease, 0):
            with suppress(EtcdError):
                endpoint.lease_revoke(lease)

    def _endpoint(self, cluster: Cluster) -> Endpoint | None:
        """Returns the endpoint for leases; None if the cluster cannot serve them, or must not be written to."""
        if not cluster.has_quorum or cluster.is_split:
            return None
        return self._pool.voter_endpoint(cluster)


def _leases_of(cluster: Cluster, member: Member) -> tuple[int, int]:
    """Returns the IDs of the leases that record a member after and before its addition."""
    assigned = lease_id(cluster.cluster_id, member.member_id, member.peer_urls)
    return assigned, lease_id(cluster.cluster_id, UNASSIGNED_ID, member.peer_urls)
