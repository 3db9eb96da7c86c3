# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Malformed input for fuzz tests: etcd's own responses and files, changed in a few places.

HOSTILE_EXAMPLES=5000 searches deeper.
"""

from __future__ import annotations

import json
import os
from collections.abc import Iterator
from typing import Any

from hypothesis import settings
from hypothesis import strategies as st

ANSWER: dict[str, Any] = {
    "header": {
        "cluster_id": "4327619374820330392",
        "member_id": "11223077040004577418",
        "revision": "1",
        "raft_term": "3",
    },
    "version": "3.7.3",
    "dbSize": "20480",
    "leader": "11223077040004577418",
    "raftIndex": "10",
    "errors": ["NOSPACE"],
    "storageVersion": "3.7.0",
    "downgradeInfo": {"enabled": True, "targetVersion": "3.6.0"},
    "member": {"ID": "8500132973322137217"},
    "members": [
        {
            "ID": "8500132973322137217",
            "name": "etcd3",
            "peerURLs": ["http://127.0.0.1:31068"],
            "clientURLs": ["http://127.0.0.1:31069"],
            "isLearner": True,
        }
    ],
    "alarms": [{"memberID": "7", "alarm": "CORRUPT"}],
    "hash": 1084519789,
    "compact_revision": "-1",
    "hash_revision": "1",
    "ID": "7",
    "token": "TjVysGoqFzxGDzDA.12",
    "users": ["root"],
    "roles": ["root"],
}
"""The merged responses of etcd 3.7.3 to all requests, which is a valid response to any of them."""

REFUSAL = {"code": 3, "message": "etcdserver: given member URLs are invalid"}

WRONG_VALUES: tuple[Any, ...] = (
    None,
    True,
    -1,
    1 << 64,
    10**400,
    1.5,
    float("inf"),
    float("nan"),
    "",
    "9" * 5000,
    f"{'9' * 5000}.1",
    "\0",
    "\ud800",
    "a\r\nHost: elsewhere",
    "中",
    [],
    [None],
    {},
    json.loads("[" * 400 + "]" * 400),
)
WRONG_BYTES = (b"", b"\0" * 8, b"\xff" * 8, b"\x7f\xff\xff\xff", b"\xff" * 300, b"\r\n\r\n", b"[" * 5000, b"9" * 5000)


def frame(kind: int, flags: int, content: bytes, stream: int = 1) -> bytes:
    """Returns an encoded HTTP/2 frame."""
    return len(content).to_bytes(3, "big") + bytes((kind, flags)) + stream.to_bytes(4, "big") + content


def fuzz_settings(examples: int) -> settings:
    """Returns Hypothesis settings with this number of examples, unless HOSTILE_EXAMPLES overrides it."""
    return settings(max_examples=int(os.environ.get("HOSTILE_EXAMPLES", examples)))


@st.composite
def mutated_bytes(draw: st.DrawFn, *originals: bytes) -> bytes:
    """Draws one of the originals, with bytes overwritten, deleted or inserted in up to four places."""
    content = bytearray(draw(st.sampled_from(originals)))
    for _place in range(draw(st.integers(0, 4))):
        start = draw(st.integers(0, len(content)))
        content[start : start + draw(st.integers(0, 16))] = draw(st.sampled_from(WRONG_BYTES) | st.binary(max_size=16))
    return bytes(content)


def each_value_wrong(value: Any) -> Iterator[Any]:
    """Yields copies of a JSON value, one for each combination of a node and a replacement from WRONG_VALUES."""
    yield from WRONG_VALUES
    children = value.items() if isinstance(value, dict) else enumerate(value) if isinstance(value, list) else ()
    for key, child in children:
        for wrong in each_value_wrong(child):
            copy = value.copy()
            copy[key] = wrong
            yield copy
