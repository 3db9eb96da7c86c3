# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Compares the members' keyspaces at one revision."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..._client import errors
from ..._client.ask import ask_each
from ..._client.endpoint import KeyspaceHash
from ..._client.errors import EtcdError
from ..._core.state.model import Cluster
from .endpoint_pool import EndpointPool


@dataclass(frozen=True)
class KeyspaceComparison:
    """The members' hashes at `revision`. `failures` holds, by member ID, the errors of those that returned none."""

    revision: int
    hashes: tuple[KeyspaceHash, ...]
    failures: t.Mapping[int, EtcdError]

    @property
    def is_consistent(self) -> bool | None:
        """Whether all comparable hashes are equal; None if no two are comparable.

        Members compact independently, and only hashes over the same revision range are comparable (etcd
        server/storage/mvcc/hash.go).
        """
        ranges: dict[int, list[int]] = {}
        for one in self.hashes:
            ranges.setdefault(one.compact_revision, []).append(one.hash)
        comparable = [hashes for hashes in ranges.values() if len(hashes) > 1]
        return all(len(set(hashes)) == 1 for hashes in comparable) if comparable else None


def compare_keyspaces(pool: EndpointPool, cluster: Cluster) -> KeyspaceComparison:
    """Requests the hash of each responding voting member at their latest common revision."""
    statuses = [status for status in cluster.statuses if not status.is_learner and pool.member(status.member_id)]
    revision = min((status.revision for status in statuses), default=0)
    endpoints = [pool.at(pool.url_of[status.member_id]) for status in statuses]
    responses = ask_each(endpoints, lambda endpoint: endpoint.hash_kv(revision), pool.connection.request_timeout)
    hashes = {
        status.member_id: response.value for status, response in zip(statuses, responses) if response.value is not None
    }
    failures = {
        status.member_id: response.error for status, response in zip(statuses, responses) if response.error is not None
    }
    misrouted = {
        member_id: _wrong_member_error(pool, member_id)
        for member_id, one in hashes.items()
        if one.member_id != member_id
    }
    return KeyspaceComparison(
        revision,
        tuple(one for member_id, one in hashes.items() if member_id not in misrouted),
        {**failures, **misrouted},
    )


def _wrong_member_error(pool: EndpointPool, member_id: int) -> EtcdError:
    """This can happen behind a load balancer."""
    url = pool.url_of[member_id]
    message = f"a different member now responds at {url}"
    return EtcdError(errors.SERVER_ERROR, message, url, next_step="Use the members' own client URLs.")
