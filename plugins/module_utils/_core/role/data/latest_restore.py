# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Completes the restore of the latest state, which a refusal offers, so that no other refusal follows."""

from __future__ import annotations

from ...backup.later_writes.latest import Latest
from ...backup.later_writes.state import WAL
from ...backup.point_in_time import again_label
from ..run.consents import needed_forget
from ..run.state import Run
from .earlier_restores import started_clusters
from .key_commands import accepted_codes
from .later_sources import successors
from .later_states import known_states


def with_confirmations(run: Run, latest: Latest) -> Latest:
    """Adds the user's confirmations, and those without which the restore would be refused."""
    options = run.options
    latest = latest._replace(
        accept=[*options["accept"], *latest.accept],
        again=latest.again or options["restore_again"],
        forget=needed_forget(run),
        needs_identity=latest.needs_identity and not options.get("backup_identity"),
    )
    if run.operation.copies_keys:
        is_own = any(state.kind == WAL and state.is_same_cluster(latest.state) for state in known_states(run))
        is_foreign = not (is_own or successors(run, latest.state))
        return latest._replace(accept=accepted_codes(options.get("restore_keys", ()), latest.accept, is_foreign))
    other_clusters = sorted(filter(None, started_clusters(run) - {latest.state.cluster_id}))
    if other_clusters and not latest.again and any(host.observed["set_aside"] for host in run.everywhere):
        # A restore has replaced that state's cluster, and only a label lets another one use its WALs.
        return latest._replace(again=again_label(other_clusters[0]))
    return latest
