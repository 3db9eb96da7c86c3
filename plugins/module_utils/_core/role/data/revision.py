# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The revision at which a restored cluster starts.

A watcher that resumes at a future revision gets neither events nor an error, so the revision must never fall.
"""

from __future__ import annotations

from ...backup.restore_checks import MAX_REVISION
from ...records.disposal import Disposal
from ...service.jobs import STATE_DIR
from ..run.state import Run

_LOWEST_RAISED_INDEX = 1_000_000_000


def host_file(run: Run) -> str:
    """It has the initial revision of the last restore, and outlives the data directory."""
    return f"{STATE_DIR}/{run.options['service']}.revision"


def controller_file(run: Run) -> str:
    """Like `host_file`, but outlives the hosts."""
    return run.options["backup_dir"] and f"{run.options['backup_dir']}/.restored-revision"


def initial_revision(disposal: Disposal, snapshot: int, cluster_id: str, bump: int) -> int:
    """The snapshot's revision plus a multiple of `bump`, so that writes to the old cluster rarely change the result.

    Half a bump is reserved for the writes that were not seen: those until the stop, and those of lost members.
    """
    found = disposal["found"].values()
    # All members must start alike. A restore marks its initial revision as compacted.
    in_place = [data["compacted_revision"] or 0 for data in found if data["cluster_id"] == cluster_id]
    if any(in_place):
        return min(filter(None, in_place))
    known = [*disposal["revisions"], *(one for data in found for one in (data["revision"], *data["past_revisions"]))]
    # A damaged database can have any number.
    highest = max([snapshot, *(one for one in known if one and one < MAX_REVISION - 2 * bump)])
    return snapshot + ((highest + bump // 2 - snapshot) // bump + 1) * bump


def initial_raft_index(disposal: Disposal, revision: int, cluster_id: str) -> int:
    """etcd holds a request with an old token until it reaches the token's Raft index, so that must not fall either.

    It grows with the revision, whose margin covers the other entries. A restore that an earlier release has begun
    keeps its low index.
    """
    in_place = [data["raft_index"] for data in disposal["found"].values() if data["cluster_id"] == cluster_id]
    return 0 if any(index and index < _LOWEST_RAISED_INDEX for index in in_place) else revision


def plan_text(disposal: Disposal, revision: int) -> str:
    text = f"\nThe new cluster starts at revision {revision}.\n"
    if any(data["revision"] for data in disposal["found"].values()):
        return text
    return f"{text}No host has a readable database. Restart any client that has seen a higher one.\n"
