# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule for when `check` may ask the members for their key-value hashes."""

from __future__ import annotations

import math

from ...health.consistency import not_compared
from ...records.cluster import StatusData
from ...state.finding import Finding

_MIB = 1024 * 1024
# A member applies no writes while it hashes (etcd server/storage/mvcc/kvstore.go hashByRev). The time depends on the
# number of stored revisions and on the page cache. etcd reports neither, so the limit assumes small values.
MAX_HASHED_BYTES = 16 * _MIB


def reason_not_to_hash(status: StatusData, size: int, is_required: bool) -> Finding | None:
    """Returns a finding that says why the members should not hash their keys now, or None if they may.

    `size` is the largest number of bytes that a member's database has in use. `is_required` lifts the size limit.
    """
    quorum = status["quorum"]
    if not (quorum and status["has_quorum"]) or not quorum["fault_tolerance"]:
        return not_compared(
            "the cluster cannot spare a member, and hashing crashes one whose database is damaged",
            "Run this again with at least three voting members, all healthy.",
        )
    if size > MAX_HASHED_BYTES and not is_required:
        return not_compared(
            f"hashing pauses writes, and {math.ceil(size / _MIB)} MiB are above the limit of "
            f"{MAX_HASHED_BYTES // _MIB} MiB",
            "When clients can wait, run quorum.etcd.check -e etcd_cluster_check_hashes=true. To compare only the "
            "revisions without this warning, set that variable to false.",
        )
    return None
