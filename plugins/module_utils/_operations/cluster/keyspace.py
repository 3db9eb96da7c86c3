# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares the members' keyspaces at one revision.

HashKV crashes a member whose database is damaged, so the members are asked one at a time, until one fails.
"""

from __future__ import annotations

import time
import typing as t
from dataclasses import dataclass

from ..._client import errors
from ..._client.endpoint import KeyspaceHash
from ..._client.errors import EtcdError
from ..._core.refusals import terms
from ..._core.refusals.advice import advise
from ..._core.state.model import Cluster, Status
from ..._core.state.sizes import SLOWEST_BYTES_PER_SECOND
from .endpoint_pool import EndpointPool

_ROUNDS = 4
_PAUSE_SECONDS = 0.1
# The member is ahead of the revision, or behind it.
_TRANSIENT = (errors.COMPACTED_REVISION, errors.FUTURE_REVISION)
# The member has rejected the request, and has not read its database.
_REJECTED = (
    *_TRANSIENT,
    *(errors.UNIMPLEMENTED, errors.TRANSPORT_UNAVAILABLE, errors.PERMISSION_DENIED, errors.AUTH_REQUIRED),
)


@dataclass(frozen=True)
class KeyspaceComparison:
    """The members' keyspace hashes at `revision`. `failures` has the errors of failed requests, by member ID."""

    revision: int
    hashes: tuple[KeyspaceHash, ...]
    failures: t.Mapping[int, EtcdError]

    @property
    def is_consistent(self) -> bool | None:
        """Whether all comparable hashes are equal; None if no two are comparable.

        Members compact independently, and only hashes over the same revision range are comparable (etcd
        server/storage/mvcc/hash.go).
        """
        hashes_by_range: dict[tuple[int, int], list[int]] = {}
        for response in self.hashes:
            hashes_by_range.setdefault((response.compact_revision, response.revision), []).append(response.hash)
        comparable = [hashes for hashes in hashes_by_range.values() if len(hashes) > 1]
        if not comparable:
            return None
        return all(len(set(hashes)) == 1 for hashes in comparable)

    @property
    def is_complete(self) -> bool:
        """Whether every queried member returned a hash, and all hashes cover the same range of revisions."""
        ranges = {(response.compact_revision, response.revision) for response in self.hashes}
        return not self.failures and len(ranges) <= 1

    @property
    def possible_crashes(self) -> dict[int, str]:
        """The error messages of the members that may have crashed while hashing their keyspace, by member ID."""
        return {member_id: error.message for member_id, error in self.failures.items() if error.code not in _REJECTED}


def compare_keyspaces(pool: EndpointPool, cluster: Cluster) -> KeyspaceComparison:
    """Returns the keyspace hashes of the responding voting members.

    Hashes them again if a compaction has disturbed the comparison, or to confirm a difference.
    """
    statuses = [status for status in cluster.statuses if not status.is_learner and pool.member(status.member_id)]
    # The first member sets the revision, which the others must have reached.
    statuses.sort(key=lambda status: (status.revision, status.member_id == cluster.leader_id))
    comparison = KeyspaceComparison(0, (), {})
    first_difference = None
    for _round in range(_ROUNDS):
        comparison = _hash_each(pool, statuses)
        if any(error.code not in _TRANSIENT for error in comparison.failures.values()):
            return comparison
        if comparison.is_complete:
            if first_difference or comparison.is_consistent is not False:
                return comparison
            first_difference = comparison
        time.sleep(_PAUSE_SECONDS)
    return first_difference or comparison


def _hash_each(pool: EndpointPool, statuses: t.Sequence[Status]) -> KeyspaceComparison:
    """Hashes the members' keyspaces in turn, at the first member's revision. Stops if a member may have crashed."""
    hashes: list[KeyspaceHash] = []
    failures: dict[int, EtcdError] = {}
    for status in statuses:
        # For the compacted revision itself, etcd returns an error or a cached hash. 0 means the current one.
        revision = 0
        if hashes and hashes[0].revision > hashes[0].compact_revision:
            revision = hashes[0].revision
        try:
            hashes.append(_hash_keyspace(pool, status, revision))
        except EtcdError as error:
            failures[status.member_id] = error
            if error.code not in _REJECTED:
                break
    hashed_revision = hashes[0].revision if hashes else 0
    return KeyspaceComparison(hashed_revision, tuple(hashes), failures)


def _hash_keyspace(pool: EndpointPool, status: Status, revision: int) -> KeyspaceHash:
    """Returns the hash of a member's keyspace at `revision`. Raises EtcdError.

    Waits up to one request timeout for the member to reach that revision.
    """
    endpoint = pool.at(pool.url_of[status.member_id])
    timeout = pool.connection.request_timeout
    deadline = time.monotonic() + timeout
    while True:
        try:
            response = endpoint.hash_kv(revision, timeout + status.db_size / SLOWEST_BYTES_PER_SECOND)
            break
        except EtcdError as error:
            if error.code != errors.FUTURE_REVISION or time.monotonic() > deadline:
                raise
            time.sleep(_PAUSE_SECONDS)
    if response.member_id != status.member_id:
        raise _wrong_member_error(pool, status.member_id)
    return response


def _wrong_member_error(pool: EndpointPool, member_id: int) -> EtcdError:
    """Returns the error for a response from another member than expected, as can happen behind a load balancer."""
    url = pool.url_of[member_id]
    message = f"a different member now responds at {url}"
    return EtcdError(
        errors.SERVER_ERROR,
        message,
        url,
        next_step=advise("Use the members' own client URLs in {}.", terms.option("endpoints")),
    )
