# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verification of pages and records. The integration tests compare it with etcdutl on real databases."""

from __future__ import annotations

import struct
import tracemalloc

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt import database_records
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database import InvalidDatabase
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_changes import Transaction
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_content import read_content
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_pages import DamagedPage
from ansible_collections.quorum.etcd.plugins.module_utils._formats.bbolt.database_records import verify_database
from ansible_collections.quorum.etcd.plugins.module_utils._formats.wire_format import Malformed

from .database_bytes import PAGE_SIZES, meta_page
from .database_tree import DatabaseTree, put_record, varint

PAGE = 1024
REVISION, PUT = put_record(2)
OTHER_BUCKETS = ("alarm", "auth", "authRoles", "authUsers", "cluster", "lease", "members", "members_removed")


def tree(page_size=PAGE, **buckets):
    return DatabaseTree({"key": [], "meta": [], **buckets}, page_size, per_page=4)


def reader(content):
    return lambda position, size: content[position : position + size]


def verify(content):
    return verify_database(reader(content))


def accepts(check, *arguments):
    try:
        check(*arguments)
    except (InvalidDatabase, DamagedPage, Malformed):
        return False
    return True


def flipped(content, position, mask):
    return content[:position] + bytes([content[position] ^ mask]) + content[position + 1 :]


TREE = tree(key=[put_record(revision) for revision in range(10, 250, 10)])


@pytest.mark.parametrize("page_size", PAGE_SIZES)
def test_every_kind_of_record_is_accepted(page_size):
    shapes = [
        (b"k" * key, b"v" * value, lease)
        for key in (1, 127, 128, 40_000)
        for value in (0, 1, 127, 128, 16383, 16384, 300_000)
        for lease in (0, 2**63 - 1, 2**64 - 1)
    ]
    records = [put_record(10 + number, *shape) for number, shape in enumerate(shapes)]
    tombstone, bump = (REVISION + b"t", b"\x0a\x01k"), (put_record(2**62)[0], b"")
    unknown_fields = (put_record(3)[0], PUT + b"\x38\x01\x45four")
    database = tree(
        page_size,
        key=[*records, tombstone, bump, unknown_fields],
        lease=[(b"\xff" * 8, b"\x08" + varint(2**64 - 1) + b"\x10\x05")],
    )
    assert verify(database.content)[:2] == (len(records) + 4, database.used)


@pytest.mark.parametrize(
    ("bucket", "key", "value"),
    [
        ("key", REVISION[:-1], PUT),
        ("key", REVISION + b"x", PUT),
        ("key", REVISION.replace(b"_", b"-"), PUT),
        ("key", flipped(REVISION, 0, 0x80), PUT),
        ("key", flipped(REVISION, 9, 0x80), PUT),
        ("key", REVISION, PUT[:-1]),
        ("key", REVISION, PUT[:3]),
        ("key", REVISION, PUT[3:]),
        ("key", REVISION, PUT + b"\0\0"),
        ("key", REVISION, PUT + b"\x32\0"),
        ("key", REVISION, PUT + b"\x3f"),
        ("key", REVISION, PUT + b"\x30" + varint(2**64)),
        ("lease", b"\x01", b"\x08\x01"),
        ("lease", bytes(8), b"\x08\x01"),
        ("lease", bytes(8), b"\x10"),
        ("authUsers", b"root", b"\x0a\x05root"),
        ("authRoles", b"root", b"\x0a\x04root\x12\x02\x12\x01"),
        ("auth", b"authRevision", b"\x01"),
        ("auth", b"authEnabled", b"\x03"),
        ("cluster", b"clusterVersion", b"3.6"),
        ("meta", b"storageVersion", b"3/6.0"),
        ("meta", b"confState", b"{"),
        ("meta", b"finishedCompactRev", flipped(REVISION, 0, 0x80)),
    ],
)
def test_undecodable_record_is_rejected(bucket, key, value):
    with pytest.raises(DamagedPage, match=f"'{bucket}'"):
        verify(tree(**{bucket: [(key, value)]}).content)


@pytest.mark.parametrize("lease", [0, 2**62])
@pytest.mark.parametrize("size", [0, 5, 130])
def test_fast_path_agrees_with_the_decoder(size, lease):
    record = b"".join(put_record(300, b"key", b"v" * size, lease))
    variants = [flipped(record, position, 1 << bit) for position in range(len(record)) for bit in range(8)]
    for variant in variants + [record[:end] for end in range(17, len(record))]:
        arguments = variant[:17], variant + record, 17, len(variant)
        expected = accepts(database_records._decode_revision, *arguments)
        assert accepts(database_records._check_revision, *arguments) == expected, variant


def test_any_flipped_bit_in_a_page_header_or_element_is_rejected():
    assert verify(TREE.content).keys == 24
    for start in range(2 * PAGE, len(TREE.content), PAGE):
        for position in range(start, start + 16 + 16 * TREE.content[start + 10]):
            for bit in range(8):
                assert not accepts(verify, flipped(TREE.content, position, 1 << bit)), (position, bit)


def test_damage_anywhere_is_rejected_or_loses_no_record():
    for position in range(len(TREE.content)):
        if any(TREE.content[max(position - 32, 0) : position + 1]):
            content = flipped(TREE.content, position, 0xFF)
            assert not accepts(verify, content) or verify(content).keys == 24, position


@pytest.mark.parametrize("position", [0, 8, PAGE, PAGE + 8])
def test_damaged_meta_page_header_is_rejected(position):
    assert not accepts(verify, flipped(TREE.content, position, 1))


@pytest.mark.parametrize(("old", "new"), [(20, 10), (20, 35), (40, 50), (50, 45), (160, 175)])
def test_key_order_is_checked_within_and_across_pages(old, new):
    assert not accepts(verify, TREE.content.replace(put_record(old)[0], put_record(new)[0], 1))


def test_unknown_bucket_is_accepted_unless_it_replaces_a_known_one():
    buckets = dict.fromkeys(OTHER_BUCKETS, ())
    assert verify(tree(**buckets, future=[(b"a", b"\xff")]).content).keys == 1
    assert not accepts(verify, tree(**buckets).content.replace(b"lease", b"leasd"))
    assert not accepts(verify, DatabaseTree({"meta": []}).content)


@pytest.mark.parametrize("long_form", [False, True])
@pytest.mark.parametrize(
    ("offsets", "valid"),
    [((1, 2), True), ((1,), False), ((1, 2, 2), False), ((-1, 1, 2), False), ((1, 2, 3), False)],
    ids=["exact", "leaked", "duplicate", "in use", "out of range"],
)
def test_freelist_lists_exactly_the_unused_pages(offsets, valid, long_form):
    numbers = [len(offsets)] * long_form + [TREE.used + offset for offset in offsets]
    freelist = struct.pack(f"<QHHI{len(numbers)}Q", TREE.used, 0x10, 0xFFFF if long_form else len(numbers), 0, *numbers)
    meta = meta_page(0, PAGE, TREE.root, TREE.used + 3, 9, freelist=TREE.used)
    assert accepts(verify, meta + TREE.content[len(meta) :] + freelist.ljust(3 * PAGE, b"\0")) == valid


def test_large_values_are_not_loaded():
    read_at = reader(tree(4096, key=[put_record(2 + number, value=bytes(2**21)) for number in range(4)]).content)
    tracemalloc.start()
    try:
        assert (verify_database(read_at).keys, read_content(read_at).revision) == (4, 5)
        Transaction(read_at).append(b"key", put_record(9)[0], b"")
        assert tracemalloc.get_traced_memory()[1] < 2**20
    finally:
        tracemalloc.stop()
