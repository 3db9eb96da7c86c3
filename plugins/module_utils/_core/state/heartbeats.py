# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides from the heartbeats that a member has received whether all of its peer streams work.

A member opens two streams to each peer, which writes a heartbeat to both at a fixed interval. A heartbeat names no
sender, so `etcd_network_peer_received_bytes_total` counts those of all peers under the ID 0 (etcd 3.4 to 3.7,
server/etcdserver/api/rafthttp/stream.go). The sender's count is no evidence, because it also grows while a firewall
drops the packets.
"""

from __future__ import annotations

import typing as t

from .versions import minor_of

SENDER_ID = 0
STREAMS_PER_PEER = 2

_INTERVAL_SECONDS = 5 / 3
# The largest difference between the delays of two heartbeats.
_JITTER_SECONDS = 0.5
# The encoded size of a heartbeat, by minor version.
_BYTES = {(3, 4): 30, (3, 5): 30, (3, 6): 20, (3, 7): 2}


def size_for(versions: t.Iterable[str]) -> int:
    """Returns the size in bytes of the largest peer heartbeat among these etcd versions; 0 if any size is unknown."""
    sizes = [_BYTES.get(minor_of(version) or (0, 0), 0) for version in versions]
    return max(sizes) if sizes and all(sizes) else 0


def min_count(peers: int, seconds: float) -> int:
    """Returns the minimum number of heartbeats that a member receives from `peers` peers within `seconds`."""
    return peers * STREAMS_PER_PEER * int((seconds - _JITTER_SECONDS) / _INTERVAL_SECONDS)


def max_count(peers: int, seconds: float) -> int:
    """Returns the maximum number of heartbeats that a member receives from `peers` peers within `seconds`."""
    return peers * STREAMS_PER_PEER * (int((seconds + _JITTER_SECONDS) / _INTERVAL_SECONDS) + 1)
