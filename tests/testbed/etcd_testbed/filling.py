# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Fills databases: with history, which a compaction drops, or with keys."""

from __future__ import annotations

import base64
import time

from . import waiting
from .cluster import Cluster
from .gateway import Gateway, GatewayError

MIB = 1024 * 1024
KEYS = 120
MOST_MEBIBYTES = 40
PASSING = ("leader changed", "timed out", "proposal dropped", "no leader")
"""What etcd says, or our own patience that ends before etcd's, where members that write as much as they can lose their
leader for a moment.
"""
SECONDS_TO_WRITE = 20.0


def put_mebibyte(gateway: Gateway, prefix: str) -> int:
    """Small values, many at a time, since the pages of large ones are half empty. Returns the revision."""
    value = base64.b64encode(b"v" * (MIB // KEYS)).decode()
    keys = [base64.b64encode(f"{prefix}{number}".encode()).decode() for number in range(KEYS)]
    puts = [{"requestPut": {"key": key, "value": value}} for key in keys]
    ends = time.monotonic() + SECONDS_TO_WRITE
    while True:
        try:
            return int(gateway.call("/kv/txn", {"success": puts})["header"]["revision"])
        except (OSError, GatewayError) as problem:
            if not any(words in str(problem) for words in PASSING) or time.monotonic() > ends:
                raise
        time.sleep(0.05)


def fill(gateway: Gateway, overwrite: bool = True) -> None:
    """Writes until etcd refuses, for which it needs a small quota: the same keys again and again, or always others."""
    for number in range(MOST_MEBIBYTES):
        try:
            put_mebibyte(gateway, "keys" if overwrite else f"keys{number}/")
        except GatewayError as refusal:
            if "database space exceeded" not in refusal.message:
                raise
            return
    raise ValueError(f"etcd accepted {MOST_MEBIBYTES} MiB without filling up; set a smaller quota")


def fragment(cluster: Cluster, mebibytes: int = 4) -> None:
    """Leaves each member a database that is mostly free: the same keys, written anew again and again, and compacted."""
    gateway = cluster.leader.gateway
    revision = [put_mebibyte(gateway, "keys") for _ in range(mebibytes)][-1]
    gateway.call("/kv/compaction", {"revision": str(revision), "physical": True})

    def not_yet() -> str | None:
        # Each member compacts for itself, and its pages count as free with the next write only.
        cluster.put("probe", "1")
        shares = {member.name: _free_share(member.gateway) for member in cluster.members}
        return None if min(shares.values()) > 50 else str(shares)

    waiting.until("all members to compact", not_yet, 10)


def _free_share(gateway: Gateway) -> int:
    """In per cent."""
    status = gateway.call("/maintenance/status")
    size = int(status["dbSize"])
    return 100 * (size - int(status["dbSizeInUse"])) // size
