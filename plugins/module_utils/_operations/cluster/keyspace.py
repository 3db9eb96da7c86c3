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
        ranges: dict[tuple[int, int], list[int]] = {}
        for one in self.hashes:
            ranges.setdefault((one.compact_revision, one.revision), []).append(one.hash)
        comparable = [hashes for hashes in ranges.values() if len(hashes) > 1]
        return all(len(set(hashes)) == 1 for hashes in comparable) if comparable else None

    @property
    def is_complete(self) -> bool:
        return not self.failures and len({(one.compact_revision, one.revision) for one in self.hashes}) <= 1

    @property
    def broken(self) -> dict[int, str]:
        """The errors that may mean a crash."""
        return {number: error.message for number, error in self.failures.items() if error.code not in _REJECTED}


def compare_keyspaces(pool: EndpointPool, cluster: Cluster) -> KeyspaceComparison:
    """Hashes each responding voting member. Repeats a round that a compaction disturbs, and confirms a difference."""
    statuses = [status for status in cluster.statuses if not status.is_learner and pool.member(status.member_id)]
    # The first member sets the revision, which the others must have reached.
    statuses.sort(key=lambda status: (status.revision, status.member_id == cluster.leader_id))
    found, suspected = KeyspaceComparison(0, (), {}), None
    for _round in range(_ROUNDS):
        found = _hash_each(pool, statuses)
        if any(error.code not in _TRANSIENT for error in found.failures.values()):
            return found
        if found.is_complete and (suspected or found.is_consistent is not False):
            return found
        suspected = found if found.is_complete else suspected
        time.sleep(_PAUSE_SECONDS)
    return suspected or found


def _hash_each(pool: EndpointPool, statuses: t.Sequence[Status]) -> KeyspaceComparison:
    hashes: list[KeyspaceHash] = []
    failures: dict[int, EtcdError] = {}
    for status in statuses:
        # For the compacted revision itself, etcd returns an error or a cached hash. 0 means the current one.
        revision = hashes[0].revision if hashes and hashes[0].revision > hashes[0].compact_revision else 0
        try:
            hashes.append(_hash(pool, status, revision))
        except EtcdError as error:
            failures[status.member_id] = error
            if error.code not in _REJECTED:
                break
    return KeyspaceComparison(hashes[0].revision if hashes else 0, tuple(hashes), failures)


def _hash(pool: EndpointPool, status: Status, revision: int) -> KeyspaceHash:
    """Waits for one request timeout until the member has the revision. Raises EtcdError."""
    endpoint, seconds = pool.at(pool.url_of[status.member_id]), pool.connection.request_timeout
    deadline = time.monotonic() + seconds
    while True:
        try:
            found = endpoint.hash_kv(revision, seconds + status.db_size / SLOWEST_BYTES_PER_SECOND)
            break
        except EtcdError as error:
            if error.code != errors.FUTURE_REVISION or time.monotonic() > deadline:
                raise
            time.sleep(_PAUSE_SECONDS)
    if found.member_id != status.member_id:
        raise _wrong_member_error(pool, status.member_id)
    return found


def _wrong_member_error(pool: EndpointPool, member_id: int) -> EtcdError:
    """This can happen behind a load balancer."""
    url = pool.url_of[member_id]
    message = f"a different member now responds at {url}"
    return EtcdError(
        errors.SERVER_ERROR,
        message,
        url,
        next_step=advise("Use the members' own client URLs in {}.", terms.option("endpoints")),
    )
