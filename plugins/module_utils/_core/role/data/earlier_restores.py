# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognizes a point-in-time restore that the same command has begun or finished.

Two replays can give the same keys in different bytes, and the ID of a restored cluster depends on the bytes. Before any
member stops, every host therefore records the checksum of the result, with the backup and the target that gave it.
"""

from __future__ import annotations

import typing as t

from ...backup.later_writes.state import KnownState
from ...backup.point_in_time import Candidate, again_label, again_setting
from ...records.snapshots import EarlierRestores, RestoreRecord, SavedReplay
from ...refusals import refusal as codes
from ...refusals import terms
from ...refusals.advice import advise, join_advice
from ...refusals.refusal import Refusal
from ...service.jobs import STATE_DIR
from ...state.hosts import DATA, STAGED
from ..run.state import Run

NONE: EarlierRestores = {"records": [], "saved": [], "initial_revision": None}


def records_dir(run: Run) -> str:
    """Returns the directory in which a host records its restores."""
    return f"{STATE_DIR}/{run.options['service']}.restores"


def new_record(run: Run) -> RestoreRecord:
    """Returns what a host records about this restore: the new cluster ID, the snapshot's checksum and its origin."""
    replay = run.source["replay"] if run.operation.restores_file else None
    return {
        "cluster_id": run.staged_data["cluster_id"],
        "sha256": run.snapshot["snapshot"]["sha256"],
        "replay": replay["origin"] if replay else None,
        "last_index": replay["last_index"] if replay else 0,
    }


def result_checksums(run: Run) -> list[str]:
    """Returns the checksums of the snapshots that earlier WAL replays made from the same backup and target."""
    known: list[RestoreRecord | SavedReplay] = []
    for host in run.everywhere:
        known += host.logs["earlier"]["records"]
        # Version 0.4.0 saved its results, but wrote no records.
        known += host.logs["earlier"]["saved"]
    return sorted({result["sha256"] for result in known if _has_same_input(run, result)})


def _has_same_input(run: Run, result: RestoreRecord | SavedReplay) -> bool:
    """Returns whether an earlier WAL replay had the same backup and etcd_cluster_restore_until as this run."""
    origin = result["replay"]
    if origin is None or origin["until"] != run.options["restore_until"]:
        return False
    # Once its backup is deleted, the same path leads to a result that version 0.4.0 has saved.
    return run.snapshot["snapshot"]["sha256"] in (origin["sha256"], result["sha256"])


def started_clusters(run: Run) -> set[str | None]:
    """Returns the cluster IDs in the data of those members that have completed their first start."""
    started = [host for host in run.hosts if host["data_dir"]["state"] == DATA and not host["past"]["unfinished"]]
    return {host["data_dir"]["cluster_id"] for host in started}


def is_finished(run: Run, cluster_id: str) -> bool:
    """Returns whether the restored cluster may have accepted writes. The plan then restores no host."""
    return cluster_id in started_clusters(run)


def replayed_index(run: Run, cluster_id: str) -> int:
    """Returns the last entry that the restore of this cluster has replayed, or 0 if that is not recorded."""
    records = [record for host in run.everywhere for record in host.logs["earlier"]["records"]]
    return max((record["last_index"] for record in records if record["cluster_id"] == cluster_id), default=0)


def check_unchanged(run: Run, cluster_id: str, databases: t.Sequence[KnownState]) -> t.Iterator[Refusal]:
    """Refuses to report a finished restore as done unless the members' `databases` still have its revision."""
    initial_revisions = filter(None, (host.logs["earlier"]["initial_revision"] for host in run.everywhere))
    newest = max(databases, key=lambda database: database.revision or 0, default=None)
    if newest and newest.revision:
        changes = (newest.revision - start for start in initial_revisions)
        if any(0 <= count <= newest.origin.revoking_revisions for count in changes):
            return
    variables = {"restore_again": again_label(cluster_id), "forget": run.options["name"]}
    settings = [terms.setting(name, value) for name, value in variables.items()]
    yield Refusal(
        codes.ALREADY_RESTORED,
        f"this command has already restored the cluster {cluster_id}, which has changed since",
        advise(
            "To restore again, and lose the writes since then, use {}. To keep the cluster as it is, do nothing.",
            join_advice(" ", settings),
        ),
        binding=True,
    )


def is_begun(run: Run, cluster_id: str) -> bool:
    """Returns whether any host has given up its old data for the restored cluster with this ID.

    Until then, a new replay of the WAL can keep more writes.
    """
    if any(host["data_dir"]["cluster_id"] == cluster_id for host in run.hosts):
        return True
    if any(host["running"] for host in run.hosts):
        return False
    return any(_is_between_renames(host, cluster_id) for host in run.everywhere)


def _is_between_renames(host: Run, cluster_id: str) -> bool:
    """Returns whether the host has set its old data aside, but has not yet moved this cluster's data into place."""
    records = host.logs["earlier"]["records"]
    has_only_staged_data = host.observed["host"]["data_dir"]["state"] == STAGED
    has_set_aside = any(log["suffix"] for log in host.logs["logs"])
    return has_only_staged_data and has_set_aside and bool(records) and records[0]["cluster_id"] == cluster_id


def result_locations(run: Run, sha256: str) -> t.Iterator[tuple[str, str]]:
    """Yields each host and path that may have the replayed snapshot with this checksum."""
    for host in run.everywhere:
        for saved in host.logs["earlier"]["saved"]:
            if saved["sha256"] == sha256:
                yield host.host, saved["path"]
    for host in run.everywhere:
        # A host keeps its own copy until its member is ready.
        yield host.host, host.desired["snapshot_copy"]


def lost_result_refusal(cluster_id: str) -> Refusal:
    """Returns the refusal for an interrupted point-in-time restore whose replayed snapshot is lost."""
    return Refusal(
        codes.SNAPSHOT_MISSING,
        f"the restore of the cluster {cluster_id} was interrupted, and no host has an intact copy of its snapshot",
        advise("To replay the WAL again, use {}.", again_setting(cluster_id)),
    )


def check_unrecorded(run: Run, used: Candidate, revision: int, bump: int) -> t.Iterator[Refusal]:
    """Refuses to repeat a point-in-time restore that seems to have created the current cluster, but left no record.

    `used` is the source of the replayed WAL, and `revision` is where the replay ends. A restored cluster starts at that
    revision plus a multiple of `bump`.
    """
    if not used.log["suffix"] or result_checksums(run) or codes.ALREADY_RESTORED in run.options["accept"]:
        return
    earlier = [host.logs["earlier"] for host in run.everywhere]
    recorded: set[str] = set()
    for restores in earlier:
        recorded.update(record["cluster_id"] for record in restores["records"])
    unrecorded = started_clusters(run) - recorded - {used.log["cluster_id"]}
    initial_revisions = [restores["initial_revision"] for restores in earlier if restores["initial_revision"]]
    if unrecorded and any(start > revision and (start - revision) % bump == 0 for start in initial_revisions):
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
