# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognizes a point-in-time restore that the same command has begun or finished.

Two replays can give the same keys in different bytes, and the ID of a restored cluster depends on the bytes. Before any
member stops, every host therefore records the checksum of the result, with the backup and the target that gave it.
"""

from __future__ import annotations

import typing as t

from ...backup.point_in_time import Candidate
from ...records.snapshots import EarlierRestores, RestoreRecord, SavedReplay
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise
from ...refusals.refusal import Refusal
from ...service.jobs import STATE_DIR
from ...state.hosts import DATA, STAGED
from ..run.state import Run

NONE: EarlierRestores = {"records": [], "saved": [], "initial_revision": None}


def records_dir(run: Run) -> str:
    return f"{STATE_DIR}/{run.options['service']}.restores"


def new_record(run: Run) -> RestoreRecord:
    """Returns the record of the data that the run has staged."""
    replay = run.source["replay"] if run.operation.restores_file else None
    return {
        "cluster_id": run.staged_data["cluster_id"],
        "sha256": run.snapshot["snapshot"]["sha256"],
        "replay": replay["origin"] if replay else None,
    }


def result_checksums(run: Run) -> list[str]:
    """Returns the checksums of the earlier results for this backup and target. Version 0.4.0 wrote no records."""
    known: list[RestoreRecord | SavedReplay] = []
    for host in run.everywhere:
        known += host.logs["earlier"]["records"]
        known += host.logs["earlier"]["saved"]
    return sorted({result["sha256"] for result in known if _has_same_input(run, result)})


def _has_same_input(run: Run, result: RestoreRecord | SavedReplay) -> bool:
    origin = result["replay"]
    if origin is None or origin["until"] != run.options["restore_until"]:
        return False
    # Once its backup is deleted, the same path leads to a result that version 0.4.0 has saved.
    return run.snapshot["snapshot"]["sha256"] in (origin["sha256"], result["sha256"])


def _started_clusters(run: Run) -> set[str | None]:
    """Returns the IDs of the clusters with a member that has been ready."""
    started = [host for host in run.hosts if host["data_dir"]["state"] == DATA and not host["past"]["unfinished"]]
    return {host["data_dir"]["cluster_id"] for host in started}


def is_finished(run: Run, cluster_id: str) -> bool:
    """Whether the restored cluster may have accepted writes. The plan then restores no host."""
    return cluster_id in _started_clusters(run)


def is_begun(run: Run, cluster_id: str) -> bool:
    """Whether a host has given up its old data for this cluster. Until then, a new replay can keep more writes."""
    if any(host["data_dir"]["cluster_id"] == cluster_id for host in run.hosts):
        return True
    if any(host["running"] for host in run.hosts):
        return False
    return any(_is_between_renames(host, cluster_id) for host in run.everywhere)


def _is_between_renames(host: Run, cluster_id: str) -> bool:
    records = host.logs["earlier"]["records"]
    has_only_staged_data = host.observed["host"]["data_dir"]["state"] == STAGED
    has_set_aside = any(log["suffix"] for log in host.logs["logs"])
    return has_only_staged_data and has_set_aside and bool(records) and records[0]["cluster_id"] == cluster_id


def copies(run: Run, sha256: str) -> t.Iterator[tuple[str, str]]:
    """Yields each host and path that may have this result. A host keeps its own copy until its member is ready."""
    for host in run.everywhere:
        for saved in host.logs["earlier"]["saved"]:
            if saved["sha256"] == sha256:
                yield host.host, saved["path"]
    for host in run.everywhere:
        yield host.host, host.desired["snapshot_copy"]


def result_lost(cluster_id: str) -> Refusal:
    return Refusal(
        codes.SNAPSHOT_MISSING,
        f"the restore of the cluster {cluster_id} was interrupted, and no host has an intact copy of its snapshot",
        f"To replay the WAL again, use -e etcd_cluster_restore_again=after-{cluster_id}.",
    )


def check_unrecorded(run: Run, used: Candidate, revision: int, bump: int) -> t.Iterator[Refusal]:
    """Refuses a result that the current cluster may have been restored from, if no record rules that out.

    A restored cluster starts at the `revision` of its snapshot plus a multiple of `bump`.
    """
    if not used.log["suffix"] or result_checksums(run) or codes.ALREADY_RESTORED in run.options["accept"]:
        return
    earlier = [host.logs["earlier"] for host in run.everywhere]
    recorded = {record["cluster_id"] for found in earlier for record in found["records"]}
    unrecorded = _started_clusters(run) - recorded - {used.log["cluster_id"]}
    starts = [found["initial_revision"] for found in earlier if found["initial_revision"]]
    if unrecorded and any(start > revision and (start - revision) % bump == 0 for start in starts):
        yield Refusal(
            codes.ALREADY_RESTORED,
            f"the replay ends at revision {revision}, from which the current cluster was already restored, and no "
            "host has a record that shows whether etcd_cluster_restore_again had the same label",
            advise(
                "If you are repeating that command, nothing is left to restore. To restore again and lose the later "
                "writes, use {}.",
                terms.accept(codes.ALREADY_RESTORED),
            ),
        )
