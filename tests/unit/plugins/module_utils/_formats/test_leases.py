# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The leases in a database, and the keys that are attached to them."""

import struct

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt import database_pages, leases
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.leases import Lease, LeaseIds, read_leases

from tests.unit.plugins.module_utils._formats.database_tree import DatabaseTree, put_record, varint


def lease_record(lease_id, ttl):
    return struct.pack(">Q", lease_id), b"\x08%b\x10%b" % (varint(lease_id), varint(ttl))


def deletion(revision, key):
    return struct.pack(">QcQc", revision, b"_", 0, b"t"), b"\x0a%b%b" % (varint(len(key)), key)


def leases_in(ttls, *records):
    content = DatabaseTree({"key": records, "lease": [lease_record(*pair) for pair in ttls.items()]}).content
    return list(read_leases(lambda position, size: content[position : position + size]))


def test_leases_are_ordered_by_id():
    assert leases_in({1: 60, 2: 5, 3: 60}) == [Lease(60, 1, 0), Lease(5, 2, 0), Lease(60, 3, 0)]


@pytest.mark.parametrize(
    ("later", "key_counts"),
    [
        pytest.param(put_record(3, b"k", lease=1), [1, 0], id="updated"),
        pytest.param(put_record(3, b"other", lease=1), [2, 0], id="second key"),
        pytest.param(put_record(3, b"k", lease=2), [0, 1], id="moved"),
        pytest.param(put_record(3, b"k"), [0, 0], id="detached"),
        pytest.param(deletion(3, b"k"), [0, 0], id="deleted"),
        pytest.param(put_record(3, b"other", lease=9), [1, 0], id="unknown lease"),
        pytest.param(put_record(3, b"other", b"\x30\x02"), [1, 0], id="value that ends like a lease"),
        pytest.param(put_record(3, b"large", bytes(300_000), lease=2), [1, 1], id="large value"),
        pytest.param((put_record(3)[0], b""), [1, 0], id="revision bump"),
    ],
)
def test_only_the_last_version_of_a_key_counts(later, key_counts):
    found = leases_in({1: 10, 2: 20}, put_record(2, b"k", lease=1), later)
    assert [lease.key_count for lease in found] == key_counts


def test_negative_id_is_read_as_etcd_stores_it():
    negative = 2**64 - 5
    assert leases_in({negative: 10}, put_record(2, lease=negative)) == [Lease(10, negative, 1)]


def test_only_a_bucket_that_is_held_in_memory_has_a_limit(monkeypatch):
    monkeypatch.setattr(database_pages, "_MAX_BUCKET_BYTES", 4096)
    assert len(leases_in(dict.fromkeys(range(1, 501), 10))) == 500
    content = DatabaseTree({"meta": [lease_record(number, 10) for number in range(500)]}).content
    with pytest.raises(database_pages.DamagedPage, match="exceeds the limit"):
        database_pages.Database(lambda position, size: content[position : position + size]).values(b"meta")


def test_an_id_is_found_with_or_without_its_sign():
    content = DatabaseTree({"lease": [lease_record(number, 10) for number in (2, 4, 2**64 - 5)]}).content
    ids = LeaseIds(lambda position, size: content[position : position + size])
    assert [number for number in (-6, -5, -4, 1, 2, 3, 4, 5, 2**64 - 5) if number in ids] == [-5, 2, 4, 2**64 - 5]


def test_keys_are_not_read_without_a_lease(monkeypatch):
    monkeypatch.delattr(leases, "walk")
    assert leases_in({}, put_record(2)) == []
