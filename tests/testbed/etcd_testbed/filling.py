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
MAX_MEBIBYTES = 40
TRANSIENT_ERRORS = ("leader changed", "timed out", "proposal dropped", "no leader")
"""Transient etcd errors and client timeouts, which occur when heavy writes cause an election."""
SECONDS_TO_WRITE = 20.0


def put_mebibyte(gateway: Gateway, prefix: str) -> int:
    """Writes 1 MiB and returns the revision. Uses small values, because large ones leave pages half empty."""
    value = base64.b64encode(b"v" * (MIB // KEYS)).decode()
    keys = [base64.b64encode(f"{prefix}{number}".encode()).decode() for number in range(KEYS)]
    puts = [{"requestPut": {"key": key, "value": value}} for key in keys]
    deadline = time.monotonic() + SECONDS_TO_WRITE
    while True:
        try:
            return int(gateway.call("/kv/txn", {"success": puts})["header"]["revision"])
        except (OSError, GatewayError) as problem:
            if not any(text in str(problem) for text in TRANSIENT_ERRORS) or time.monotonic() > deadline:
                raise
        time.sleep(0.05)


def fill(gateway: Gateway, overwrite: bool = True) -> None:
    """Writes the same keys, or new ones, until the quota is exceeded. Requires a small quota."""
    for number in range(MAX_MEBIBYTES):
        try:
            put_mebibyte(gateway, "keys" if overwrite else f"keys{number}/")
        except GatewayError as error:
            if "database space exceeded" not in error.message:
                raise
            return
    raise ValueError(f"etcd accepted {MAX_MEBIBYTES} MiB without filling up; set a smaller quota")


def fragment(cluster: Cluster, mebibytes: int = 4) -> None:
    """Fragments every member's database by overwriting keys and then compacting."""
    gateway = cluster.leader.gateway
    revision = [put_mebibyte(gateway, "keys") for _ in range(mebibytes)][-1]
    gateway.call("/kv/compaction", {"revision": str(revision), "physical": True})

    def why_not_compacted() -> str | None:
        # Members compact independently, and pages count as free only after the next write.
        cluster.put("probe", "1")
        free_percentages = {member.name: _free_percent(member.gateway) for member in cluster.members}
        return None if min(free_percentages.values()) > 50 else str(free_percentages)

    waiting.until("all members to compact", why_not_compacted, 10)


def _free_percent(gateway: Gateway) -> int:
    """Returns the free percentage of the database."""
    status = gateway.call("/maintenance/status")
    size = int(status["dbSize"])
    return 100 * (size - int(status["dbSizeInUse"])) // size
