# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Headers of HTTP/2, by the examples of RFC 7541, and those that end too early."""

from __future__ import annotations

import pytest
from ansible_collections.quorum.etcd.plugins.module_utils._client.grpc.hpack import BadHeaders, decode, encode

from tests.unit.plugins.cpu_budget import cpu_budget

EXAMPLES = {
    "C.2.1 literal": ("400a637573746f6d2d6b65790d637573746f6d2d686561646572", {"custom-key": "custom-header"}),
    "C.2.2 with a name that has a number": ("040c2f73616d706c652f70617468", {"4": "/sample/path"}),
    "C.2.4 indexed": ("88", {":status": "200"}),
    "C.4.1 in the Huffman code": ("418cf1e3c2e5f23a6ba0ab90f4ff", {"1": "www.example.com"}),
    "C.4.3 both in the code": ("408825a849e95ba97d7f8925a849e95bb8e8b4bf", {"custom-key": "custom-value"}),
    "after another size of the table": ("2088", {":status": "200"}),
}


@pytest.mark.parametrize("example", EXAMPLES)
def test_headers_are_read(example):
    block, expected = EXAMPLES[example]
    assert decode(bytes.fromhex(block)) == expected


def test_headers_that_are_written_can_be_read():
    headers = {":path": "/etcdserverpb.Maintenance/Snapshot", "token": "t" * 400, "empty": ""}
    assert decode(encode(headers.items())) == headers


def test_what_has_a_long_code_is_left_out():
    # A backslash has 19 bits, and "a" before it 5.
    assert decode(bytes.fromhex("00016183") + int("00011" + "1" * 15 + "0000", 2).to_bytes(3, "big")) == {"a": "a"}


def test_a_long_code_takes_no_long_time():
    with cpu_budget(steps=30_000_000):
        assert decode(b"\0\1a\xff\x81\xff\x01" + b"\xff" * 32768) == {"a": ""}


@pytest.mark.parametrize("block", ["40", "400a63", "4085", "7f", "0001610a61", "ffffffffffffffff"])
def test_what_ends_too_early_is_told(block):
    with pytest.raises(BadHeaders):
        decode(bytes.fromhex(block))
