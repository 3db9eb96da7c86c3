# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this plugin util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The steps that copy selected keys from a backup into the running cluster. No member is stopped."""

from __future__ import annotations

from ...module_utils._core.backup.point_in_time import Choice
from ...module_utils._core.keys.restore import has_writes
from ...module_utils._core.records.snapshots import HostFile
from ...module_utils._core.refusals.refusal import Refusal
from ...module_utils._core.role.data import deletions, key_restore, quota, replay
from ...module_utils._operations.backup.verification import path_error
from ...module_utils._operations.keys.selection import select_keys
from .._action import Result
from .._scope import KEYS_HOST, QUERY_HOST, reads, writes
from .._step import End, Step
from . import protections, snapshot_files, wal


@reads(QUERY_HOST)
def plan(step: Step) -> Result:
    run = step.run
    choice = replay.choose(run)
    source = run.snapshot_contents["on_host"]
    last_index = None
    has_other_history = False
    # A replay compares the histories itself.
    if run.check_mode or not run.options["restore_until"]:
        has_other_history = _search(step, choice)
    if run.options["restore_until"]:
        if isinstance(choice, Refusal):
            step.refuse(choice)
        source = wal.replay(step, choice)[1]
        last_index = choice.last_index
    planned = _compare(step, source, has_other_history)
    text = key_restore.plan_text(run, last_index, planned["outcomes"])
    if has_writes(planned["outcomes"]):
        step.add_plan(text)
    else:
        step.show(text)
    takes_backup = key_restore.takes_backup(run, planned["outcomes"])
    return {**planned, **protections.review(step, takes_backup), "takes_backup": takes_backup, "text": text}


def _search(step: Step, choice: Choice | Refusal) -> bool:
    """Returns whether the members have another history than the backup.

    The later writes are shown at once, because they help to correct a selection that is refused.
    """
    searched = wal.unusable(choice) if isinstance(choice, Refusal) else wal.search(step, choice)
    if isinstance(searched, wal.Unusable):
        step.show(replay.unavailable_text(searched.cause))
        return searched.has_other_history
    step.show(deletions.search_text(step.run, searched[1]))
    return False


def _compare(step: Step, source: HostFile | None, has_other_history: bool) -> Result:
    """Selects the keys where the source is, and plans the writes on a host that can connect to the cluster."""
    run = step.run
    host = key_restore.writing_host(run, source)
    args = {
        "state": "planned",
        "source": key_restore.source_of(run, has_other_history)._asdict(),
        "quota": quota.quota_of(run.of(host)),
        "accept": run.options["accept"],
        "wait_timeout": run.options["wait_timeout"],
        "keep_staged": True,
    }
    if source and source["host"] == host:
        sha256 = None if source["is_temporary"] else run.snapshot["snapshot"]["sha256"]
        args.update(path=source["path"], sha256=sha256, patterns=run.options["restore_keys"])
    else:
        args["src"] = _select_on_controller(step, source)
    with step.on(host):
        result = step.call(step.etcd("member_keys", **args))
    return {"outcomes": result["outcomes"], "file": snapshot_files.kept(step, host, result)}


def _select_on_controller(step: Step, source: HostFile | None) -> str:
    patterns = step.run.options["restore_keys"]
    try:
        selected = snapshot_files.new_file()
        if source and source["is_temporary"]:
            warnings = select_keys(snapshot_files.fetched(step, source), patterns, selected)
        else:
            with snapshot_files.on_controller(step) as backup:
                warnings = select_keys(backup, patterns, selected)
    except OSError as error:
        raise path_error(step.run.options["restore_from"], error) from error
    for warning in warnings:
        step.warn(warning)
    return selected


@writes(KEYS_HOST)
def write(step: Step) -> Result:
    run = step.run
    planned = run.key_plan
    step.when(step.may_write and has_writes(planned["outcomes"]), "keys are to be written", keep={"outcomes": {}})
    args = {
        "state": "written",
        "path": planned["file"]["path"],
        "backup_revision": run.backup_run["snapshot"]["revision"] if planned["takes_backup"] else None,
        "wait_timeout": run.options["wait_timeout"],
    }
    result = step.call(step.etcd("member_keys", **args)._replace(required=False))
    if result.get("failed"):
        step.warn(key_restore.interruption_text(result.get("outcomes", {})))
        raise End(result)
    step.verify(key_restore.size_failure(result["outcomes"]))
    return result
