# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a replay finds in a WAL: deletions, gaps, and evidence of another history."""

from __future__ import annotations

import contextlib

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.kubernetes_objects import is_terminating
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.key_writes import WriteReader
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.origin import (
    EntryReached,
    OriginReader,
    StoredPut,
)
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.raft_log import read_wal
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import encode
from ansible_collections.quorum.etcd.plugins.module_utils._operations.data.raft_files import read_span

from tests.unit.plugins.module_utils._formats.log_bytes import LogBytes, named


def put(key, value=b"v"):
    return {"put": encode("PutRequest", {"key": key, "value": value})}


def delete(key, end=b""):
    return {"delete_range": encode("DeleteRangeRequest", {"key": key, "range_end": end})}


def data(request, user="root"):
    return encode("InternalRaftRequest", {**request, "header": encode("RequestHeader", {"username": user})})


def logged_writes(log, committed):
    found = []
    reader = WriteReader(0, found.append)
    read_wal(named(log.segments), reader)
    reader.release(committed)
    return found


def test_overwritten_and_uncommitted_entries_have_no_writes():
    log = LogBytes()
    log.entry(1, data(put(b"first")), term=2)
    log.state(1, term=2)
    for index, key, term in ((2, b"lost", 2), (3, b"lost", 2), (2, b"kept", 3), (3, b"uncommitted", 3)):
        log.entry(index, data(delete(key), "app"), term=term)
    assert logged_writes(log, 2) == [
        (1, "root", b"first", b"", b"v", False, 0),
        (2, "app", b"kept", b"", None, False, 0),
    ]


def test_a_put_and_a_revocation_name_their_lease():
    log = LogBytes()
    log.entry(1, data({"put": encode("PutRequest", {"key": b"a", "lease": -7})}))
    log.entry(2, data({"lease_revoke": encode("LeaseRevokeRequest", {"ID": -7})}))
    log.entry(3, data({"lease_revoke": b""}))
    found = [(write.key, write.value, write.lease) for write in logged_writes(log, 3)]
    assert found == [(b"a", b"", -7), (b"", None, -7)]


@pytest.mark.parametrize(("mod_revision", "is_update"), [(0, False), (7, True)])
def test_a_transaction_has_the_writes_of_all_its_branches_once(mod_revision, is_update):
    guard = encode("LoggedGuards", {"compare": [{"target": "MOD", "key": b"a", "mod_revision": mod_revision}]})
    nested = {"txn": encode("LoggedTxn", {"failure": [delete(b"b", b"\0")]})}
    log = LogBytes()
    log.entry(1, data({"txn": guard + encode("LoggedTxn", {"success": [put(b"a"), nested], "failure": [put(b"a")]})}))
    found = [(write.key, write.range_end, write.is_update) for write in logged_writes(log, 1)]
    assert found == [(b"a", b"", is_update), (b"b", b"\0", False)]


@pytest.mark.parametrize(
    ("value", "expected"),
    [
        (b"k8s\0\x12\x08\x0a\x06\x0a\x04shop", False),
        (b"k8s\0\x12\x06\x0a\x04\x4a\x02\x08\x01", True),
        (b'{"metadata": {"deletionTimestamp": "2026-01-01T00:00:00Z"}}', True),
        (b'{"metadata": {}, "spec": "deletionTimestamp"}', False),
        (b'{"metadata": "deletionTimestamp"}', None),
        (b'{"metadata": deletionTimestamp', None),
        (b"k8s\0\x12\x7f", None),
        (b"k8s:enc:aescbc:v1:key1:", None),
    ],
)
def test_the_deletion_mark_of_a_kubernetes_object(value, expected):
    assert is_terminating(value) is expected


def difference(first, count, stored, term=2, restored=False):
    """The WAL has `count` puts of k from the entry `first` on. The snapshot ends with the last of them."""
    log = LogBytes()
    for index in range(first, first + count):
        log.entry(index, data(put(b"k")), term=2)
        if restored and index == first:
            log.snapshot(index, term=1)
    log.state(first + count - 1, term=2)
    reader = OriginReader(first + count - 1, [stored])
    with contextlib.suppress(EntryReached):
        read_wal(named(log.segments), reader)
    return bool(reader.difference(term))


def test_a_write_of_the_snapshot_is_missed_only_where_the_wal_must_have_it():
    same, other, old = StoredPut(b"k", b"v", 0), StoredPut(b"k", b"other", 0), StoredPut(b"x", b"v", 500)
    assert [difference(1, 3, one) for one in (same, other, old)] == [False, True, True]
    assert [difference(900, 100, one) for one in (same, other, old)] == [False, True, False]
    assert [difference(900, 3, other), difference(1, 3, other, restored=True)] == [False, False]
    assert [difference(1, 3, same, term) for term in (0, 1, 3)] == [False, False, True]


@pytest.mark.parametrize(
    ("segments", "expected"),
    [
        pytest.param({0: [1, 2, -2, 3]}, (0, 3), id="own snapshot"),
        pytest.param({0: [1, 2], 3: [-2, 3]}, (0, 3), id="own snapshot after a cut"),
        pytest.param({5: [5, 6]}, (4, 6), id="purged"),
        pytest.param({0: [1, 2, -50, 51]}, (50, 51), id="received snapshot"),
        pytest.param({0: [1, -1000]}, (1000, 1000), id="restored"),
        pytest.param({0: [1, 2], 9: [9, 10]}, (8, 10), id="missing segment"),
        pytest.param({}, None, id="empty"),
    ],
)
def test_the_span_of_a_wal_begins_after_its_last_gap(segments, expected, tmp_path):
    """The keys are the first indexes of the segments. A negative number is a snapshot."""
    log = LogBytes()
    for number, (first, records) in enumerate(segments.items()):
        for index in records:
            log.entry(index) if index > 0 else log.snapshot(-index)
        (tmp_path / f"{number:016x}-{first:016x}.wal").write_bytes(log.segments[-1])
        log.cut()
    assert read_span("", str(tmp_path)) == expected
