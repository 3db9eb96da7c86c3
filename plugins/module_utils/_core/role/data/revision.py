# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The revision at which a restored cluster starts.

A watcher that resumes at a future revision gets neither events nor an error, so the revision must never fall.
"""

from __future__ import annotations

from ...backup.restore_checks import revision_above
from ...records.disposal import Disposal
from ...service.jobs import STATE_DIR
from ..run.state import Run

_LOWEST_RAISED_INDEX = 1_000_000_000


def host_file(run: Run) -> str:
    """Returns the path at which a host records the last restore's initial revision. It outlives the data directory."""
    return f"{STATE_DIR}/{run.options['service']}.revision"


def controller_file(run: Run) -> str:
    """Returns the path at which the controller records the last restore's initial revision. It outlives the hosts.

    Empty if the controller has no backup directory.
    """
    backup_dir = run.options["backup_dir"]
    if backup_dir:
        return f"{backup_dir}/.restored-revision"
    return backup_dir


def initial_revision(disposal: Disposal, snapshot: int, cluster_id: str, bump: int) -> int:
    """Returns the revision at which the restored cluster `cluster_id` starts, which is above every known revision."""
    stored = disposal["found"].values()
    # All members must start alike, also after an interruption. A restore marks its initial revision as compacted.
    already_restored = [data["compacted_revision"] for data in stored if data["cluster_id"] == cluster_id]
    if any(already_restored):
        return min(revision for revision in already_restored if revision)
    known: list[int | None] = [*disposal["revisions"]]
    for data in stored:
        known += [data["revision"], *data["past_revisions"]]
    return revision_above(snapshot, known, bump)


def initial_raft_index(disposal: Disposal, revision: int, cluster_id: str) -> int:
    """Returns the Raft index at which the restored cluster `cluster_id` starts, or 0 to leave the index low.

    The index must not fall, because etcd holds a request with an old auth token until it reaches the token's index.
    """
    already_restored = [data["raft_index"] for data in disposal["found"].values() if data["cluster_id"] == cluster_id]
    if any(index and index < _LOWEST_RAISED_INDEX for index in already_restored):
        # A restore that an earlier release has begun keeps its low index.
        return 0
    # The index grows with the revision, whose margin covers the other entries.
    return revision


def plan_text(disposal: Disposal, revision: int) -> str:
    """Returns the plan's note on the revision at which the restored cluster starts."""
    text = f"\nThe new cluster starts at revision {revision}.\n"
    if any(data["revision"] for data in disposal["found"].values()):
        return text
    return f"{text}No host has a readable database. Restart any client that has seen a higher revision.\n"
