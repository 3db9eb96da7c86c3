# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Comparing the keyspaces of the members at one revision."""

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
    """The hashes of all members that could be asked, taken at `revision`; `failures` holds the others' errors by member
    id.
    """

    revision: int
    hashes: tuple[KeyspaceHash, ...]
    failures: t.Mapping[int, EtcdError]

    @property
    def is_consistent(self) -> bool | None:
        """Whether all hashes that can be compared are equal; None where no two can be.

        Only hashes over the same range of history can be: members compact at their own pace (etcd
        server/storage/mvcc/hash.go).
        """
        ranges: dict[int, list[int]] = {}
        for one in self.hashes:
            ranges.setdefault(one.compact_revision, []).append(one.hash)
        comparable = [hashes for hashes in ranges.values() if len(hashes) > 1]
        return all(len(set(hashes)) == 1 for hashes in comparable) if comparable else None


def compare_keyspaces(pool: EndpointPool, cluster: Cluster) -> KeyspaceComparison:
    """Asks every voter that answered for its hash at the newest revision that all of them have."""
    statuses = [status for status in cluster.statuses if not status.is_learner and pool.member(status.member_id)]
    revision = min((status.revision for status in statuses), default=0)
    endpoints = [pool.at(pool.url_of[status.member_id]) for status in statuses]
    answers = ask_each(endpoints, lambda endpoint: endpoint.hash_kv(revision), pool.connection.request_timeout)
    hashes = {status.member_id: answer.value for status, answer in zip(statuses, answers) if answer.value is not None}
    failures = {status.member_id: answer.error for status, answer in zip(statuses, answers) if answer.error is not None}
    others = {
        member_id: _by_another(pool, member_id) for member_id, one in hashes.items() if one.member_id != member_id
    }
    return KeyspaceComparison(
        revision,
        tuple(one for member_id, one in hashes.items() if member_id not in others),
        {**failures, **others},
    )


def _by_another(pool: EndpointPool, member_id: int) -> EtcdError:
    """As behind a load balancer."""
    url = pool.url_of[member_id]
    words = f"another member answered at {url} than before"
    return EtcdError(errors.SERVER_ERROR, words, url, next_step="Give the client URLs of the members themselves.")
