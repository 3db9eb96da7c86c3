# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Decides from the leader's metrics which members are receiving a snapshot.

Until a member has the whole snapshot, its Raft index does not advance, and a starting member serves no clients. etcd
counts the bytes only at the end, so the evidence is `etcd_network_snapshot_send_inflights_total`. That gauge alone is
not enough (etcd 3.6.14 server/etcdserver/api/rafthttp/snapshot_sender.go):

- The sender has no timeout, so the gauge stays at 1 if the receiver freezes or its host is lost.
- It is also 1 during each attempt to connect to a filtered port. Those attempts count as failures.
- It stays at 1 if the peer URL accepts connections but never responds, as the client port of a starting member does.
"""

from __future__ import annotations

from .link_evidence import History, recent_sender_ids
from .model import BROKEN, Cluster, Transfer


def transfers_of(cluster: Cluster, history: History) -> tuple[Transfer, ...]:
    """Returns the state of the leader's snapshot transfer to each other member; empty without the leader's metrics.

    `cluster.links` must have been derived from the same `history` of metrics readings.
    """
    leader_id = cluster.leader_id
    if leader_id not in history[-1].counters:
        return ()
    first_reading = next(reading for reading in history if leader_id in reading.counters)
    sender_ids = recent_sender_ids(history, leader_id)
    unreached_ids = {link.target_id for link in cluster.links if link.source_id == leader_id and link.state == BROKEN}
    transfers = []
    for member in cluster.members:
        if member.member_id == leader_id:
            continue
        counters = history[-1].peer_counters(leader_id, member.member_id)
        is_connected = counters.is_active or member.member_id in sender_ids
        first_counters = first_reading.peer_counters(leader_id, member.member_id)
        has_just_failed = counters.failed_snapshots > first_counters.failed_snapshots
        is_reached = is_connected and member.member_id not in unreached_ids
        is_in_flight = counters.is_sending_snapshot and is_reached and not has_just_failed
        is_probed = counters.probe_seconds > 0
        transfer = Transfer(
            member.member_id,
            is_connected,
            is_receiving=is_in_flight and is_probed,
            failures=counters.failed_snapshots,
            is_unconfirmed=is_in_flight and not is_probed,
        )
        transfers.append(transfer)
    return tuple(transfers)
