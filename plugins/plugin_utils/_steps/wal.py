# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Searches or replays the writes after a backup, from archived WAL entries and the first usable WAL of a member.

Only temporary files are written.
"""

from __future__ import annotations

import contextlib
import functools
import typing as t

from ...module_utils._core.backup import point_in_time
from ...module_utils._core.backup.point_in_time import END, Candidate, Choice
from ...module_utils._core.output.report import refusal_result
from ...module_utils._core.records.cluster import MemberProgress
from ...module_utils._core.records.keys import SearchData
from ...module_utils._core.records.snapshots import HostFile
from ...module_utils._core.refusals.advice import next_step_in
from ...module_utils._core.refusals.refusal import REPLAY_DIFFERS, WAL_MISMATCH, Refusal
from ...module_utils._core.role.data import quota
from ...module_utils._core.role.data.replay import choose_logs, member_checkpoints, needs_status, preferring_archive
from ...module_utils._core.role.run.host_prerequisites import missing_binary
from ...module_utils._formats.bbolt.key_history import HistorySample
from ...module_utils._operations.keys.outline import outline_of, save_outline
from ...module_utils._operations.restore.history_check import sample_difference
from .._action import Result
from .._step import Call, End, Step
from . import increments, snapshot_files
from .change import data_paths


class Unusable(t.NamedTuple):
    """The reason why no WAL could be searched or replayed. `result` is the failed task result to report."""

    result: Result
    cause: str
    has_other_history: bool = False


class Replayed(t.NamedTuple):
    """The WAL that was replayed, the resulting snapshot on its host, and the result of member_replay.

    The latter has the hash of the root password, and must not become a task's result.
    """

    used: Candidate
    file: HostFile
    result: Result


def unusable(refusal: Refusal, has_other_history: bool = False) -> Unusable:
    """Returns a refusal as the reason why no WAL can be used."""
    return Unusable(_failed_result(refusal), refusal.message, has_other_history)


def search(step: Step, choice: Choice) -> tuple[Candidate, SearchData] | Unusable:
    """Returns the first usable WAL with the writes that it records after the backup, or why no WAL is usable."""
    used = _first_usable(step, choice, _search_candidate)
    if isinstance(used, Unusable):
        return used
    candidate, result = used
    return candidate, result["found"]


def has_other_history(step: Step) -> bool:
    """Returns whether the members' data has diverged from the backup, which archived WAL entries cannot show."""
    choice = choose_logs(step.run, END)
    if isinstance(choice, Refusal):
        return False
    used = _first_usable(step, choice, functools.partial(_search_candidate, state="compared"))
    return isinstance(used, Unusable) and used.has_other_history


def replay(step: Step, choice: Choice) -> Replayed:
    """Replays the first usable WAL on a copy of the backup. Ends the step if none is usable, or the result differs."""
    choice = preferring_archive(choice)
    members = []
    if needs_status(choice):
        members = step.probe(step.etcd("etcd_cluster_info", expires_within_days=0)._replace(required=False)).get(
            "members", []
        )
    used = _first_usable(step, choice, functools.partial(_replay_candidate, choice=choice, members=members))
    if isinstance(used, Unusable):
        raise End(used.result)
    candidate, result = used
    return Replayed(candidate, snapshot_files.track_staged_file(step, candidate.host, result), result)


def _first_usable(
    step: Step, choice: Choice, attempt: t.Callable[[Step, Candidate, Result], Result]
) -> tuple[Candidate, Result] | Unusable:
    """Calls `attempt` for each candidate WAL until one succeeds. Returns that WAL and the result, or why all failed.

    `attempt` gets the arguments of member_replay, with the backup as `path` on the host or as `src` on the controller.
    """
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
                args["archived"] = increments.provide_bundle(step, choice.bundle, candidate.host)
            if choice.bundle or not candidate.uses_wal:
                args["uses_wal"] = candidate.uses_wal
            if not args["path"]:
                on_controller = on_controller or stack.enter_context(snapshot_files.on_controller(step))
                args["src"] = on_controller
            result = attempt(step, candidate, args)
            if not result.get("failed"):
                return candidate, result
            failures.append((candidate.host, result))
    return _explain_failures(step, choice, failures)


def _search_candidate(step: Step, candidate: Candidate, args: Result, state: str = "searched") -> Result:
    """Searches one WAL for the writes after the backup. Returns a failure if the WAL has diverged or has a gap."""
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
        return _failed_result(point_in_time.other_history(candidate.log["directory"], difference))
    if result["gap"]:
        start = step.run.snapshot_contents["raft_index"]
        return _failed_result(point_in_time.wal_incomplete(start, args["last_index"], result["gap"]))
    return result


def _replay_candidate(
    step: Step, candidate: Candidate, args: Result, choice: Choice, members: list[MemberProgress]
) -> Result:
    """Replays one WAL with the etcd binary or image of its host. Returns the result, which may be a failure."""
    run = step.run.of(candidate.host)
    if run.observed["version"]:
        args["program"] = run.desired["binary"]
    elif run.desired["image"]:
        args["image"] = run.desired["image"]
    else:
        refusal = missing_binary(run)
        return _failed_result(point_in_time.with_drill(refusal) if choice.bundle else refusal)
    sha256 = run.snapshot["snapshot"]["sha256"]
    args.update(state="applied", sha256=sha256, only_keys=run.operation.copies_keys, keep_staged=True)
    args.update(checkpoints=member_checkpoints(choice, candidate, members), accept=run.options["accept"])
    if not run.operation.copies_keys:
        args["harmless_size"] = quota.harmless_size(step.run)
    with step.secret():
        result = step.call(Call("member_replay", args, required=False, host=candidate.host))
    if result.get("refusal", {}).get("code") == REPLAY_DIFFERS:
        # Another member may agree with the replay, but this one has acknowledged writes too.
        raise End(result)
    return result


def _failed_result(refusal: Refusal) -> Result:
    return {"failed": True, **refusal_result(refusal)}


def _explain_failures(step: Step, choice: Choice, failures: list[tuple[str, Result]]) -> Unusable:
    """Returns why no WAL was usable, given the host and the failed result of each attempt."""
    refusals = []
    for host, result in failures:
        if "refusal" in result:
            fields = result["refusal"]
            refusals.append((host, Refusal(fields.get("code"), fields.get("message"), next_step_in(fields))))
    has_other_history = any(refusal.code == WAL_MISMATCH for _host, refusal in refusals)
    for host, result in failures:
        if "refusal" not in result:
            # An error, unlike a refusal, shows nothing about the WAL.
            return Unusable(result, f"on {host}, {result.get('msg', '')}".rstrip("."), has_other_history)
    start = step.run.snapshot_contents["raft_index"]
    return unusable(point_in_time.no_usable_wal(refusals, choice, start), has_other_history)
