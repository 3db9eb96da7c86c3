# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Makes the Raft log so long that a new member has to catch up from a snapshot."""

from __future__ import annotations

import contextlib

from etcd_testbed import Cluster

CATCH_UP_BY_SNAPSHOT = {"snapshot_catchup_entries": 5}
"""Settings of a member that keeps hardly any entries for slow followers (etcd 3.6 and later)."""
# etcd server/etcdserver/server.go of 3.6 and 3.7: the log is compacted at this interval.
ENTRIES_BETWEEN_COMPACTIONS = 100


def fill_log(cluster: Cluster) -> None:
    """Writes enough entries for etcd to compact its Raft log."""
    with contextlib.closing(cluster.gateway_of(cluster.leader.client_url, keeps_alive=True)) as gateway:
        for number in range(2 * ENTRIES_BETWEEN_COMPACTIONS):
            gateway.put("filler", str(number))
