# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule for when `check` may ask the members for their key-value hashes."""

from __future__ import annotations

import typing as t

from ...records.cluster import MemberProgress, StatusData
from ..run.state import Run

# A member applies no writes while it hashes (etcd server/storage/mvcc/kvstore.go hashByRev). The time depends on the
# number of stored revisions and on the page cache. etcd reports neither, so the limit assumes small values.
MAX_HASHED_BYTES = 16 * 1024 * 1024


def needs_hashes(run: Run, status: StatusData) -> bool:
    """Returns whether the members should hash their keys, because the run cannot read the database of each one."""
    wanted = run.options["check_hashes"]
    quorum = status["quorum"]
    # Hashing crashes a member whose database is damaged.
    if wanted is False or not (quorum and status["has_quorum"] and quorum["fault_tolerance"]):
        return False
    members = t.cast(t.List[MemberProgress], status["members"])
    found = {observed["host"]["data_dir"]["member_id"] for observed in run.reachable.values()}
    if all(member["id"] in found for member in members if member["reachable"]):
        return False
    # Before 3.4, etcd does not report the size in use.
    size = max(member["db_size_in_use"] or member["db_size"] or 0 for member in members)
    return bool(wanted) or size <= MAX_HASHED_BYTES
