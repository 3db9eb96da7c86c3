# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Permissions as users write them and as etcd stores them."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._core.access.permissions import (
    InvalidPermission,
    merge_permissions,
    parse_permission,
    permission_data,
)
from ansible_collections.quorum.etcd.plugins.module_utils._core.state.model import Permission
from hypothesis import given
from hypothesis import strategies as st

BYTES = st.lists(st.sampled_from(b"\x00\x01a\xfe\xff"), max_size=3).map(bytes)


@pytest.mark.parametrize(
    ("entry", "key", "range_end"),
    [
        ({"key": " k"}, b" k", b""),
        ({"prefix": "/a/"}, b"/a/", b"/a0"),
        ({"prefix": ""}, b"\0", b"\0"),
        ({"prefix": "\xff"}, b"\xc3\xbf", b"\xc3\xc0"),
        ({"prefix": "61ff", "encoding": "hex"}, b"a\xff", b"b"),
        ({"prefix": "ffff", "encoding": "hex"}, b"\xff\xff", b"\0"),
        ({"key": "a", "range_end": "m"}, b"a", b"m"),
        ({"key": "a", "range_end": "\0"}, b"a", b"\0"),
        ({"key": "61", "range_end": "ff", "encoding": "hex"}, b"a", b"\xff"),
    ],
)
def test_entries_convert_both_ways(entry, key, range_end):
    entry = {**entry, "access": "read"}
    assert parse_permission(entry) == Permission(key, range_end, "read")
    assert permission_data(Permission(key, range_end, "read")) == entry


@pytest.mark.parametrize(
    "entry",
    [
        {},
        {"key": ""},
        {"range_end": "b"},
        {"key": "a", "prefix": "a"},
        {"prefix": "a", "range_end": "b"},
        {"key": "a", "range_end": "a"},
        {"key": "b", "range_end": "a"},
        {"key": "a", "range_end": ""},
        {"key": "xy", "encoding": "hex"},
        {"key": "\udcff"},
    ],
)
def test_invalid_entries(entry):
    with pytest.raises(InvalidPermission):
        parse_permission({**entry, "access": "read"})


@given(BYTES, BYTES.filter(bool))
def test_a_prefix_covers_exactly_the_keys_that_start_with_it(prefix, key):
    start, end = parse_permission({"prefix": prefix.hex(), "encoding": "hex", "access": "read"}).span
    assert (start <= key and (end == b"\0" or key < end)) == key.startswith(prefix)


def test_access_to_the_same_range_adds_up():
    read, write, other = Permission(b"b", b"", "read"), Permission(b"b", b"", "write"), Permission(b"a", b"", "read")
    assert merge_permissions([read, other, write, other, read]) == (other, Permission(b"b", b"", "readwrite"))
