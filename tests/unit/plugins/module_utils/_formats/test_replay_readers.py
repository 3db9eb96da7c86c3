# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a replay finds in a WAL: deletions, gaps, and evidence of another history."""

from __future__ import annotations

import contextlib

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.deletions import Deletions, KeySample
from ansible_collections.quorum.etcd.plugins.module_utils._formats.raft.origin import OriginReader, Reached, StoredPut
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


def notable(*entries, is_committed=lambda _index, _term: True):
    deletions = Deletions(KeySample())
    for index, content in enumerate(entries, 1):
        deletions.add({"Index": index, "Term": 2, "Data": content})
    return [(one.entry, one.key_count) for one in deletions.notable(2, is_committed)]


def test_a_large_deletion_stays_listed_among_many_later_ones():
    keys = [data(put(b"/a/%d" % number)) for number in range(10)]
    churn = [data(one) for _time in range(200) for one in (put(b"lock"), delete(b"lock"))]
    assert notable(*keys, data(delete(b"/a/", b"/a0")), *churn) == [(11, 10), (409, 1), (411, 1)]


def test_a_transaction_counts_once_and_a_repeated_deletion_finds_nothing():
    nested = {
        "txn": encode(
            "LoggedTxn", {"success": [delete(b"a"), {"txn": encode("LoggedTxn", {"failure": [delete(b"b", b"\0")]})}]}
        )
    }
    entries = [data(put(key)) for key in (b"a", b"b", b"c")] + [data(nested)] * 2
    assert notable(*entries) == [(4, 3), (5, 0)]
    assert notable(*entries, is_committed=lambda index, _term: index != 4) == [(5, 0)]


def test_the_estimate_for_many_keys_is_close_and_the_sample_is_bounded():
    keys = KeySample()
    for number in range(100_000):
        keys.put(b"/%d/%d" % (number % 2, number))
    assert len(keys._keys) <= 20_000
    assert keys.delete(b"/1/", b"/10") == pytest.approx(50_000, rel=0.05)


def difference(first, count, stored, term=2, restored=False):
    """The WAL has `count` puts of k from the entry `first` on. The snapshot ends with the last of them."""
    log = LogBytes()
    for index in range(first, first + count):
        log.entry(index, data(put(b"k")), term=2)
        if restored and index == first:
            log.snapshot(index, term=1)
    log.state(first + count - 1, term=2)
    reader = OriginReader(first + count - 1, [stored])
    with contextlib.suppress(Reached):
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
