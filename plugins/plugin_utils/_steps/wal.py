# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches or replays the increments and the first WAL that continue a backup. Only temporary files are written."""

from __future__ import annotations

import contextlib
import functools
import typing as t

from ...module_utils._core.backup import point_in_time
from ...module_utils._core.backup.point_in_time import END, Candidate, Choice
from ...module_utils._core.output.report import refusal_result
from ...module_utils._core.records.keys import SearchData
from ...module_utils._core.records.snapshots import HostFile
from ...module_utils._core.refusals.refusal import WAL_MISMATCH, Refusal
from ...module_utils._core.role.data.replay import choose_logs, for_replay
from ...module_utils._core.role.run.host_prerequisites import missing_binary
from ...module_utils._formats.bbolt.key_history import HistorySample
from ...module_utils._operations.keys.outline import outline_of, save_outline
from ...module_utils._operations.restore.history_check import sample_difference
from .._action import Result
from .._step import Call, End, Step
from . import increments, snapshot_files
from .change import data_paths


class Unusable(t.NamedTuple):
    """Why no WAL was used. `result` is that of a failed task."""

    result: Result
    cause: str
    has_other_history: bool = False


def unusable(refusal: Refusal, has_other_history: bool = False) -> Unusable:
    return Unusable(_refused(refusal), refusal.message, has_other_history)


def search(step: Step, choice: Choice) -> tuple[Candidate, SearchData] | Unusable:
    used = _first_usable(step, choice, _search)
    return used if isinstance(used, Unusable) else (used[0], used[1]["found"])


def has_other_history(step: Step) -> bool:
    """Compares the backup with the members' data, which a replay of increments alone does not read."""
    choice = choose_logs(step.run, END)
    if isinstance(choice, Refusal):
        return False
    used = _first_usable(step, choice, functools.partial(_search, state="compared"))
    return isinstance(used, Unusable) and used.has_other_history


def replay(step: Step, choice: Choice) -> tuple[Candidate, HostFile]:
    """Leaves the result on the host of the WAL. Ends the step if no WAL is usable."""
    used = _first_usable(step, for_replay(choice), _replay)
    if isinstance(used, Unusable):
        raise End(used.result)
    candidate, result = used
    return candidate, snapshot_files.kept(step, candidate.host, result)


def _first_usable(
    step: Step, choice: Choice, attempt: t.Callable[[Step, Candidate, Result], Result]
) -> tuple[Candidate, Result] | Unusable:
    """`attempt` gets the module's arguments, with the backup as `path` on the host or as `src` on the controller."""
    run = step.run
    failures = []
    on_controller = ""
    with contextlib.ExitStack() as stack:
        for candidate in choice.candidates:
            args = {
                **data_paths(run.of(candidate.host)),
                "suffix": candidate.log["suffix"],
                "last_index": choice.last_index,
                "path": snapshot_files.path_on(run, candidate.host) or None,
            }
            if choice.bundle:
                args["archived"] = increments.archived_on(step, choice.bundle, candidate.host)
                args["uses_wal"] = candidate.uses_wal
            if not args["path"]:
                on_controller = on_controller or stack.enter_context(snapshot_files.on_controller(step))
                args["src"] = on_controller
            result = attempt(step, candidate, args)
            if not result.get("failed"):
                return candidate, result
            failures.append((candidate.host, result))
    return _explain(step, choice, failures)


def _search(step: Step, candidate: Candidate, args: Result, state: str = "searched") -> Result:
    options = step.run.options
    backup = args.get("src")
    if backup:
        args["src"] = snapshot_files.new_file()
        save_outline(outline_of(backup, options.get("restore_keys", ())), args["src"])
    args.update(state=state, committed=candidate.committed, patterns=options.get("restore_keys"))
    if options["restore_until"] and options.get("restore_keys"):
        args["source_entry"] = args["last_index"]
    result = step.call(Call("member_replay", args, required=False, host=candidate.host))
    if result.get("failed"):
        return result
    difference = result["difference"]
    if backup and not difference:
        difference = sample_difference(backup, HistorySample(**result["history"]))
    if difference:
        return _refused(point_in_time.other_history(candidate.log["directory"], difference))
    if result["gap"]:
        start = step.run.snapshot_contents["raft_index"]
        return _refused(point_in_time.incomplete(start, args["last_index"], result["gap"]))
    return result


def _replay(step: Step, candidate: Candidate, args: Result) -> Result:
    run = step.run.of(candidate.host)
    if run.observed["version"]:
        args["program"] = run.desired["binary"]
    elif run.desired["image"]:
        args["image"] = run.desired["image"]
    else:
        return _refused(missing_binary(run))
    sha256 = run.snapshot["snapshot"]["sha256"]
    args.update(state="applied", sha256=sha256, only_keys=run.operation.copies_keys, keep_staged=True)
    return step.call(Call("member_replay", args, required=False, host=candidate.host))


def _refused(refusal: Refusal) -> Result:
    return {"failed": True, **refusal_result(refusal)}


def _explain(step: Step, choice: Choice, failures: list[tuple[str, Result]]) -> Unusable:
    """An error, unlike a refusal, shows nothing about the WAL."""
    refusals = [
        (host, Refusal(*map(result["refusal"].get, ("code", "message", "next_step"))))
        for host, result in failures
        if "refusal" in result
    ]
    has_other_history = any(refusal.code == WAL_MISMATCH for _host, refusal in refusals)
    for host, result in failures:
        if "refusal" not in result:
            return Unusable(result, f"on {host}, {result.get('msg', '')}".rstrip("."), has_other_history)
    start = step.run.snapshot_contents["raft_index"]
    return unusable(point_in_time.none_usable(refusals, choice, start), has_other_history)
