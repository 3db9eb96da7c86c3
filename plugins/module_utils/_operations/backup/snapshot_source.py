# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds out whether an existing snapshot was taken from a running cluster."""

from __future__ import annotations

import typing as t

from ..._client import errors, transactions
from ..._client.errors import EtcdError
from ..._core.backup.snapshots import Snapshot
from ..._core.refusals.preconditions import check_single_cluster
from ..._core.state.model import Cluster, hex_id
from ..._formats.bbolt.database import ReadAt
from ..._formats.bbolt.key_digests import read_records
from ..._formats.bbolt.key_history import newest_puts
from ..._formats.wire_format import Fields, decode
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import Refused
from ..cluster.observe import observe
from ..data.database_file import open_database

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint

_SAMPLED_KEYS = 64
# Each takes a request.
_SAMPLED_PUTS = 16
# An alarm can reject even a transaction that only reads.
_ALARM_ERRORS = (errors.NO_SPACE, errors.CORRUPT_CLUSTER)


def is_of_cluster(snapshot: Snapshot, pool: EndpointPool) -> bool:
    """Returns whether a verified snapshot is of the cluster at the endpoints. Raises Refused, EtcdError, OSError.

    A cluster that was created again at the same addresses has the IDs of the old one, so a sample of the writes is
    compared too, if the cluster can be read.
    """
    cluster = observe(pool)
    refusal = check_single_cluster(cluster)
    if refusal:
        raise Refused(refusal)
    if not _has_ids_of(snapshot, cluster):
        return False
    endpoint = pool.voter_endpoint(cluster)
    if endpoint is None or not cluster.has_quorum:
        return True
    try:
        with open_database(snapshot.path) as (read_at, _size, _in_use):
            return _has_older_keys(read_at, snapshot.revision or 0, endpoint) and _has_puts(endpoint, read_at)
    except EtcdError as error:
        if error.code not in _ALARM_ERRORS:
            raise
        return True


def _has_ids_of(snapshot: Snapshot, cluster: Cluster) -> bool:
    """Compares the cluster IDs. A snapshot without a record has none, and must share a member with the cluster."""
    if snapshot.cluster_id:
        return snapshot.cluster_id == hex_id(cluster.cluster_id)
    return any(cluster.member(member.member_id) for member in snapshot.members or ())


def _has_older_keys(read_at: ReadAt, revision: int, endpoint: Endpoint) -> bool:
    """Returns whether the cluster has reached a snapshot's revision, and the snapshot has its keys from before that.

    This also works after a compaction.
    """
    listed = endpoint.txn(transactions.list_keys(b"\0", 0, _SAMPLED_KEYS))
    older = {key: stored.mod_revision for key, stored in listed.found.items() if stored.mod_revision <= revision}
    return listed.revision >= revision and all(_last_write(read_at, key, at) for key, at in older.items())


def _last_write(read_at: ReadAt, key: bytes, revision: int) -> Fields:
    """Returns the last write of a key at this revision as a KeyValue message; empty if the database has none."""
    writes = (decode("KeyValue", record) for _revision_key, record in read_records(read_at, revision - 1, revision))
    return next(reversed([write for write in writes if write.get("key") == key]), {})


def _has_puts(endpoint: Endpoint, read_at: ReadAt) -> bool:
    """Returns whether the cluster's history has the last puts of a snapshot, as far as it is not compacted."""
    for put in newest_puts(read_at, _SAMPLED_PUTS):
        key = put["key"]
        revision = put["mod_revision"]
        try:
            stored = endpoint.txn(transactions.read_version(key, revision)).found.get(key)
        except EtcdError as error:
            if error.code != errors.COMPACTED_REVISION:
                raise
            break
        # The same transaction may have deleted the key again. A deletion has neither a revision nor a value.
        written = _last_write(read_at, key, revision)
        served = (stored.mod_revision, stored.value) if stored else (0, b"")
        if served != (written.get("mod_revision", 0), written.get("value", b"")):
            return False
    return True
