# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The steps that copy selected keys from a backup into the running cluster. No member is stopped."""

from __future__ import annotations

import typing as t

from ...module_utils._core.keys.kubernetes import collector
from ...module_utils._core.keys.kubernetes.conflicts import conflict_refusal
from ...module_utils._core.keys.restore import SourceBackup, check_patterns, has_writes
from ...module_utils._core.output.lines import wrap
from ...module_utils._core.records.keys import ConflictData, Outcomes, OwnedData
from ...module_utils._core.records.snapshots import HostFile
from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.data import deletions, key_restore, quota, replay
from ...module_utils._core.role.data.key_commands import source_file, without_conflicts_text
from ...module_utils._core.role.data.key_history import check_revision, history_text, selected_revision
from ...module_utils._functions import member_keys
from ...module_utils._functions.transfers import refusing_os_errors
from ...module_utils._operations.keys.selection import select_keys
from .._call import Call
from .._compat import Data
from .._scope import KEYS_HOST, QUERY_HOST, reads, writes
from .._step import End, Result, Step
from . import increments, key_history, protections, snapshot_files, wal
from .cluster import waiting
from .later_puts import LaterWrites
from .later_writes import require_accepted


@reads(QUERY_HOST)
def list_deletions(step: Step) -> Result:
    """Shows and returns the deletions that the WAL records after the backup, and those in the backup's history."""
    run = step.run
    selection = run.source.get("selection")
    reason = selection["reason"] if selection else ""
    for name in ("restore_until", "restore_revision"):
        # A directory needs a target, which selects its backup.
        if run.options.get(name) and not reason:
            step.warn(f"etcd_cluster_{name} restores nothing without etcd_cluster_restore_keys.")
    bundle = increments.collect_bundle(step)
    later = LaterWrites(step, bundle, replay.choose_source(run, bundle))
    searched = later.searched
    history = key_history.search(step)
    result: Data = {"history": history}
    if isinstance(searched, wal.Unusable):
        if searched.has_other_history or not history["deletions"]:
            step.show(key_restore.WITHOUT_LIST)
            raise End(searched.result)
        step.warn(f"The deletions since the backup cannot be listed: {searched.cause}.")
    else:
        if reason:
            step.show("\n".join(wrap(reason)))
        step.show(deletions.deletions_text(run, searched.found, later.file.is_foreign))
        result.update(deletions=searched.found["deletions"], hidden=searched.found["hidden"])
    step.show(history_text(run, source_file(run), history, later.file.is_foreign))
    return result


@reads(QUERY_HOST)
def plan(step: Step) -> Result:
    """Compares the selected keys of the backup with the cluster, and shows which would be written.

    With etcd_cluster_restore_until, the keys come from a replay up to that point. With etcd_cluster_restore_revision,
    they come from the backup's own history.
    """
    run = step.run
    step.require(check_revision(run))
    bundle = increments.collect_bundle(step)
    choice = increments.choose_source(step, bundle)
    source = run.snapshot_contents["on_host"]
    last_index = None
    verification = ""
    later = LaterWrites(step, bundle, choice)
    # A replay compares the histories itself.
    if run.check_mode or not run.options["restore_until"]:
        _show_later_writes(step, later)
    if deletions.lists_deletions(run):
        step.show(history_text(run, source_file(run), key_history.search(step), later.file.is_foreign))
    if run.options["restore_until"]:
        if isinstance(choice, Refusal):
            step.refuse(choice)
        step.show(replay.archive_text(run, choice))
        _used_wal, source, replayed = wal.replay(step, choice)
        last_index = choice.last_index
        verification = replay.verification_text(run, last_index, replayed["verified_index"])
    later.require_no_lost_puts()
    planned, owned, conflicts = _plan_writes(step, source, later)
    text = key_restore.plan_text(run, last_index, verification, planned["outcomes"])
    _check_conflicts(step, conflicts, planned["outcomes"], text)
    _check_garbage_collector(step, owned, _find_collectors(step, owned, later), text)
    if has_writes(planned["outcomes"]):
        step.add_plan(text)
    else:
        step.show(text)
    step.require(key_restore.check_any_restored(run, planned["outcomes"]))
    takes_backup = key_restore.takes_backup(run, planned["outcomes"])
    reviewed = protections.review(step, takes_backup)
    return {**planned, "takes_backup": takes_backup, "text": text, "verification": verification, **reviewed}


def _show_later_writes(step: Step, later: LaterWrites) -> None:
    """Shows the writes since the backup. They precede the plan, because they help to correct a refused selection."""
    if isinstance(later.searched, wal.Unusable):
        step.show(replay.unavailable_text(later.searched.cause))
    else:
        step.show(deletions.search_text(step.run, later.searched.found, later.file.is_foreign))


def _check_conflicts(step: Step, conflicts: list[ConflictData], outcomes: Outcomes, plan_text: str) -> None:
    """Refuses to restore Kubernetes objects with values that others now hold, unless the user has accepted that."""
    if not conflicts:
        return
    rest = without_conflicts_text(step.run, conflicts, outcomes)
    refusal = conflict_refusal(conflicts, step.run.options["accept"], has_rest=bool(rest))
    if not refusal.is_accepted(step.run.options["accept"]):
        step.show(plan_text + rest)
    require_accepted(step, refusal)


def _find_collectors(step: Step, owned: list[OwnedData], later: LaterWrites) -> list[str]:
    """Returns the kube-controller-manager processes that saw the deletion of the selected keys, if that matters."""
    if not any(map(collector.needs_collectors, owned)):
        return []
    collectors = [] if isinstance(later.searched, wal.Unusable) else later.searched.found["collectors"]
    if step.run.options["restore_revision"]:
        return [*collectors, *key_history.search(step)["collectors"]]
    return collectors


def _check_garbage_collector(step: Step, owned: list[OwnedData], collectors: list[str], plan_text: str) -> None:
    """Refuses or warns if the Kubernetes garbage collector could delete the restored objects that have owners."""
    verdict = collector.review(owned, collectors, step.run.options["accept"])
    if isinstance(verdict, Refusal):
        step.show(plan_text)
        step.refuse(verdict)
    step.warn(*verdict)


class _Selection(t.TypedDict, total=False):
    """The keys to plan: those that match in a host's backup, or else uploaded ones with their `managers`."""

    path: str
    sha256: str
    patterns: list[str]
    revision: int | None
    managers: t.Any
    released: list[str]


def _plan_writes(
    step: Step, source: HostFile | None, later: LaterWrites
) -> tuple[Result, list[OwnedData], list[ConflictData]]:
    """Extracts the selected keys from the snapshot, and plans their writes on a host that can reach the cluster.

    Returns the plan, the selected Kubernetes objects that may have owners, and their conflicts with others. `source` is
    the snapshot's file on a host, or None if the controller has it.
    """
    run = step.run
    host = key_restore.writing_host(run, source)
    backup = key_restore.source_of(run, later.has_other_history)
    with step.on(host), step.staging() as staging:
        selection: _Selection
        if source and source["host"] == host:
            selection = {
                "path": source["path"],
                "sha256": "" if source["is_temporary"] else run.snapshot["snapshot"]["sha256"],
                "patterns": run.options["restore_keys"],
                "revision": selected_revision(run),
            }
        else:
            selected, managers = _select_on_controller(step, source)
            # The plan is a second file.
            snapshot_files.upload(step, host, selected, staging, copies=2)
            selection = {"managers": managers}
        result = step.call(_plan_call(step, staging.path, backup, selection))
        file = snapshot_files.keep(host, staging)
    released = later.released(result["leased"]) if result["leased"] else []
    if released:
        selection = {"managers": result["managers"], "released": released}
        with step.on(host):
            # The first plan has given the warnings.
            result = step.probe(_plan_call(step, file["path"], backup, selection))
    planned = {"outcomes": result["outcomes"], "managers": result["managers"], "file": file}
    return planned, result["owned"], result["conflicts"]


def _plan_call(step: Step, path: str, backup: SourceBackup, selection: _Selection) -> Call[Result]:
    """Returns the call that plans the writes in the file `path` on the step's host."""
    limit = quota.quota_of(step.run.of(step.host))
    return Call(member_keys.plan, **waiting(step), staging=path, source=backup._asdict(), quota=limit, **selection)


def _select_on_controller(step: Step, source: HostFile | None) -> tuple[str, t.Any]:
    """Extracts the selected keys to a file on the controller. Returns its path, and the managers of the keys."""
    patterns = step.run.options["restore_keys"]
    revision = selected_revision(step.run)
    with refusing_os_errors(step.run.options["restore_from"]):
        selected = snapshot_files.new_file()
        if source and source["is_temporary"]:
            unmatched, managers = select_keys(snapshot_files.fetch_file(step, source), patterns, selected)
        else:
            with snapshot_files.on_controller(step) as backup:
                unmatched, managers = select_keys(backup, patterns, selected, revision)
    require_accepted(step, check_patterns(unmatched, step.run.options["accept"]))
    return selected, managers


@writes(KEYS_HOST)
def write(step: Step) -> Result:
    """Writes the restored keys to the cluster. Fails if one is too large or is lost in Kubernetes, or if none stays."""
    run = step.run
    planned = run.key_plan
    step.when(step.may_write, "this is not check mode", keep={"outcomes": {}})
    call = Call(
        member_keys.write,
        connection=step.connection,
        path=planned["file"]["path"],
        managers=planned["managers"],
        backup_revision=run.backup_run["snapshot"]["revision"] if planned["takes_backup"] else None,
        wait_timeout=run.options["wait_timeout"],
    )
    if any(planned["managers"].values()):
        step.show(key_restore.RESERVATION_WAIT)
    result = step.call(call.optional())
    if result.get("failed"):
        step.warn(key_restore.interruption_text(result.get("outcomes", {})))
        raise End(result)
    step.verify(key_restore.size_failure(result["outcomes"]))
    step.verify(key_restore.loss_failure(result["outcomes"]))
    step.verify(key_restore.conflict_failure(run, result["conflicts"]))
    step.verify(key_restore.reservation_failure(result["outcomes"]))
    step.verify(key_restore.absence_failure(result["outcomes"], result["has_stayed"]))
    return result
