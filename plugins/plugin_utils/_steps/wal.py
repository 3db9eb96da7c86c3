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
from pathlib import Path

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
from ...module_utils._functions import member_replay, member_replay_search
from ...module_utils._functions.member_logs import ArchivedData, LogSource
from ...module_utils._operations.keys.outline import outline_of, save_outline
from ...module_utils._operations.restore.history_check import sample_difference
from .._call import Call
from .._staging import Staging
from .._step import End, Result, Step
from . import increments, snapshot_files
from .change import data_paths
from .cluster import status_call


class Unusable(t.NamedTuple):
    """The reason why no WAL could be searched or replayed. `result` is the failed task result to report."""

    result: Result
    cause: str
    has_other_history: bool = False


class Searched(t.NamedTuple):
    """The WAL that was searched, and the writes that it records after the backup."""

    used: Candidate
    found: SearchData


class Replayed(t.NamedTuple):
    """The WAL that was replayed, the resulting snapshot on its host, and the result of the replay.

    The latter has the hash of the root password, and must not become a task's result.
    """

    used: Candidate
    file: HostFile
    result: Result


class _Attempt(t.NamedTuple):
    """One WAL to read up to `last_index`. The backup is at `path` on its host, or else at `src` on the controller."""

    candidate: Candidate
    log: LogSource
    last_index: int
    path: str
    src: str


def unusable(refusal: Refusal, has_other_history: bool = False) -> Unusable:
    """Returns a refusal as the reason why no WAL can be used."""
    return Unusable(_failed_result(refusal), refusal.message, has_other_history)


def search(step: Step, choice: Choice | Refusal) -> Searched | Unusable:
    """Returns the first usable WAL with the writes that it records after the backup, or why no WAL is usable."""
    if isinstance(choice, Refusal):
        return unusable(choice)
    used = _first_usable(step, choice, _search_candidate)
    if isinstance(used, Unusable):
        return used
    candidate, result = used
    return Searched(candidate, result["found"])


def fetch_writes(step: Step, candidate: Candidate, start: int | None) -> str:
    """Returns a file on the controller with a WAL's writes to the selected keys, without values. Raises OSError.

    They follow the entry `start`. With None, they are all that the WAL has.
    """
    file = snapshot_files.new_file()
    Path(file).touch(0o600)
    with step.staging(candidate.host) as staging:
        call = Call(
            member_replay_search.save_writes,
            log=_log_source(step, candidate, archived=None),
            patterns=step.run.options["restore_keys"],
            start=start,
            committed=candidate.committed,
            staging=staging.path,
        )
        staging.fetch(file, step.call(call.on(candidate.host))["staged_size"])
    return file


def has_other_history(step: Step) -> bool:
    """Returns whether the members' data has diverged from the backup, which archived WAL entries cannot show."""
    choice = choose_logs(step.run, END)
    if isinstance(choice, Refusal):
        return False
    used = _first_usable(step, choice, functools.partial(_search_candidate, only_compares=True))
    return isinstance(used, Unusable) and used.has_other_history


def replay(step: Step, choice: Choice) -> Replayed:
    """Replays the first usable WAL on a copy of the backup. Ends the step if none is usable, or the result differs."""
    choice = preferring_archive(choice)
    status: Result = step.probe(status_call(step.connection).optional()) if needs_status(choice) else {}
    members = status.get("members", [])
    used = _first_usable(step, choice, functools.partial(_replay_candidate, choice=choice, members=members))
    if isinstance(used, Unusable):
        raise End(used.result)
    candidate, result = used
    return Replayed(candidate, result["file"], result)


def _first_usable(
    step: Step, choice: Choice, attempt: t.Callable[[Step, _Attempt], Result]
) -> tuple[Candidate, Result] | Unusable:
    """Calls `attempt` for each candidate WAL until one succeeds. Returns that WAL and the result, or why all failed."""
    run = step.run
    failures = []
    on_controller = ""
    with contextlib.ExitStack() as stack:
        for candidate in choice.candidates:
            log = _log_source(step, candidate, increments.provide_bundle(step, choice.bundle, candidate.host))
            path = snapshot_files.path_on(run, candidate.host)
            if not (path or on_controller):
                on_controller = stack.enter_context(snapshot_files.on_controller(step))
            result = attempt(step, _Attempt(candidate, log, choice.last_index, path, "" if path else on_controller))
            if not result.get("failed"):
                return candidate, result
            failures.append((candidate.host, result))
    return _explain_failures(step, choice, failures)


def _log_source(step: Step, candidate: Candidate, archived: ArchivedData | None) -> LogSource:
    paths = data_paths(step.run.of(candidate.host))
    return {**paths, "suffix": candidate.log["suffix"], "uses_wal": candidate.uses_wal, "archived": archived}


def _search_candidate(step: Step, attempt: _Attempt, only_compares: bool = False) -> Result:
    """Searches one WAL for the writes after the backup. Returns a failure if the WAL has diverged or has a gap."""
    host = attempt.candidate.host
    if attempt.path:
        result = step.call(_search_call(step, attempt, "", only_compares).optional().on(host))
    else:
        outline = snapshot_files.new_file()
        save_outline(outline_of(attempt.src, step.run.options.get("restore_keys", ())), outline)
        with step.staging(host) as staging:
            result = _with_upload(
                step, host, outline, staging, _search_call(step, attempt, staging.path, only_compares)
            )
    if result.get("failed"):
        return result
    difference = result["difference"]
    if attempt.src and not difference:
        difference = sample_difference(attempt.src, HistorySample(**result["history"]))
    if difference:
        return _failed_result(point_in_time.other_history(attempt.candidate.log["directory"], difference))
    if result["gap"]:
        start = step.run.snapshot_contents["raft_index"]
        return _failed_result(point_in_time.wal_incomplete(start, attempt.last_index, result["gap"]))
    return result


def _search_call(step: Step, attempt: _Attempt, staging: str, only_compares: bool) -> Call[Result]:
    """Returns the call that reads one WAL. `staging` has the outline of a backup that the host lacks."""
    options = step.run.options
    if only_compares:
        return Call(member_replay_search.compare, log=attempt.log, path=attempt.path, staging=staging)
    patterns = options.get("restore_keys") or []
    return Call(
        member_replay_search.search,
        log=attempt.log,
        last_index=attempt.last_index,
        committed=attempt.candidate.committed,
        path=attempt.path,
        staging=staging,
        patterns=patterns,
        source_entry=attempt.last_index if options["restore_until"] and patterns else 0,
    )


def _with_upload(step: Step, host: str, file: str, staging: Staging, call: Call[Result]) -> Result:
    """Uploads any file to the host, and makes the call there. Returns the result, or the failure of either."""
    try:
        if file:
            snapshot_files.upload(step, host, file, staging)
    except End as end:
        return end.result
    return step.call(call.optional().on(host))


def _replay_candidate(step: Step, attempt: _Attempt, choice: Choice, members: t.Sequence[MemberProgress]) -> Result:
    """Replays one WAL with the etcd binary or image of its host. Returns a failure, or the result with its `file`."""
    host = attempt.candidate.host
    run = step.run.of(host)
    has_binary = bool(run.observed["version"])
    if not (has_binary or run.desired["image"]):
        refusal = missing_binary(run)
        return _failed_result(point_in_time.with_drill(refusal) if choice.bundle else refusal)
    with step.staging(host) as staging:
        call = Call(
            member_replay.apply,
            log=attempt.log,
            staging=staging.path,
            sha256=run.snapshot["snapshot"]["sha256"],
            last_index=attempt.last_index,
            path=attempt.path,
            program=run.desired["binary"] if has_binary else "",
            image="" if has_binary else run.desired["image"],
            only_keys=run.operation.copies_keys,
            checkpoints=member_checkpoints(choice, attempt.candidate, members),
            accept=run.options["accept"],
            harmless_size=0 if run.operation.copies_keys else quota.harmless_size(step.run),
        )
        result = _with_upload(step, host, attempt.src, staging, call)
        if not result.get("failed"):
            return {**result, "file": snapshot_files.keep(host, staging)}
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
