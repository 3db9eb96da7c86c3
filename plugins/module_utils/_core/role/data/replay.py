# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The input of a point-in-time restore, and what its plan says."""

from __future__ import annotations

import typing as t

from ...archive import target
from ...archive.selection import Wanted
from ...backup import point_in_time
from ...backup.point_in_time import END, NO_LOG, Candidate, Choice
from ...output.lines import wrap
from ...records.snapshots import ArchiveData, Bundle, ReplayOrigin
from ...refusals import refusal as codes
from ...refusals.refusal import Refusal
from ...state.times import unix_time
from ..run.state import Run


def origin(run: Run) -> ReplayOrigin:
    return {"sha256": run.snapshot["snapshot"]["sha256"], "until": run.options["restore_until"]}


def wanted_backup(run: Run) -> Wanted:
    snapshot = run.snapshot["snapshot"]
    return Wanted(
        file_name=snapshot["path"].rpartition("/")[2],
        member_ids=[member["id"] for member in snapshot["members"] or ()],
        cluster_id=snapshot["cluster_id"] or "",
        taken_at=unix_time(snapshot["taken_at"]) if snapshot["taken_at"] else 0,
    )


def needs_controller(run: Run) -> Refusal:
    return Refusal(
        codes.WAL_INCOMPLETE,
        f"the increments beside an encrypted or packed backup cannot be read on {run.source['host']}",
        "Copy the backup and its increments to the controller, or use the host's plain backup.",
    )


def choose(run: Run, bundle: Bundle | None = None) -> Choice | Refusal:
    """Selects the last entry to apply, and the hosts that can provide it."""
    archive = bundle["archive"] if bundle else None
    until = target.resolve(run.options["restore_until"], archive)
    if isinstance(until, Refusal):
        return until
    choice = choose_logs(run, until, archive)
    if archive and archive["gap"]:
        whole = choose_logs(run, END, archive)
        reachable = archive["last_index"] if isinstance(whole, Refusal) else whole.last_index
        wanted = archive["known_index"] if until == END else int(until)
        if wanted > reachable and (run.options["restore_until"] or isinstance(choice, Refusal)):
            return target.gap_refusal(archive, reachable)
    if isinstance(choice, Refusal):
        return choice
    return choice._replace(bundle=bundle)


def choose_logs(run: Run, until: str, archive: ArchiveData | None = None) -> Choice | Refusal:
    """Orders the candidates. The host that has the backup comes first, because nothing must be copied to it."""
    snapshot = run.snapshot["snapshot"]
    members = frozenset(member["id"] for member in snapshot["members"] or ())
    backup = point_in_time.Backup(run.snapshot_contents["raft_index"], snapshot["cluster_id"], members)
    logs = [(host.host, log) for host in run.everywhere for log in host.logs["logs"]]
    # Copying keys loses no write, so it may always use a WAL that a restore has set aside.
    again = bool(run.options["restore_again"]) or run.operation.copies_keys
    archived = []
    if archive and archive["is_related"]:
        archived = [Candidate(host.host, NO_LOG, archive["last_index"]) for host in run.everywhere]
    choice = point_in_time.choose(backup, logs, until, again, archived)
    if isinstance(choice, Refusal):
        return choice
    candidates = choice.candidates
    if not run.options["restore_until"]:
        # In a busy cluster, the WALs were read at different times. A search fails over if one is still behind.
        candidates = [*candidates, *(behind for behind in choice.behind if _is_current(behind, candidates[0]))]
    ordered = sorted(candidates, key=lambda candidate: (not candidate.uses_wal, candidate.host != run.source["host"]))
    return choice._replace(candidates=ordered)


def for_replay(choice: Choice) -> Choice:
    """Leaves the WALs out if the increments have the last entry. A search needs them for the later deletions."""
    archived = [candidate for candidate in choice.candidates if not candidate.uses_wal]
    return choice._replace(candidates=archived or choice.candidates)


def _is_current(candidate: Candidate, newest: Candidate) -> bool:
    return candidate.log["in_use"] and candidate.log["last_term"] == newest.log["last_term"]


def has_binary(run: Run, choice: Choice) -> bool:
    """Whether one of the candidates can run etcd."""
    hosts = [run.of(candidate.host) for candidate in choice.candidates]
    return any(host.observed["version"] or host.desired["image"] for host in hosts)


def plan_text(run: Run, choice: Choice, used: Candidate, is_applied: bool) -> str:
    return archive_text(run, choice) + _paragraph(_sentences(run, choice, used, is_applied))


def archive_text(run: Run, choice: Choice) -> str:
    if choice.bundle is None:
        return ""
    return _paragraph(target.archive_sentences(run.options["restore_until"], choice.bundle["archive"]))


def _paragraph(sentences: t.Iterable[str]) -> str:
    lines = [line for sentence in sentences for line in wrap(sentence)]
    return "\n".join(["", *lines, ""]) if lines else ""


def _sentences(run: Run, choice: Choice, used: Candidate, is_applied: bool) -> t.Iterator[str]:
    start = run.snapshot_contents["raft_index"]
    until = run.options["restore_until"]
    last = choice.last_index
    source = used.label
    if used.uses_wal and choice.bundle and choice.bundle["archive"]["count"]:
        source = f"archive, followed by the {source},"
    if not until:
        if last > start:
            end = f"at least {last}" if used.log["in_use"] else last
            yield (
                f"The {source} has the later entries {start + 1} to {end}. To keep their writes, set "
                f"etcd_cluster_restore_until to the last entry to apply, or to {END}."
            )
        return
    yield f"The backup ends with entry {start}. The {source} continues it up to entry {last}."
    if not is_applied:
        yield f"Check mode has no etcd binary on {used.host}, so the figures above are those of the backup."
    candidates = [*choice.candidates, *choice.behind]
    newest = max((candidate.log["last_term"], candidate.log["last_index"]) for candidate in candidates)[1]
    if until != END and any(candidate.committed > last for candidate in candidates):
        yield f"The writes from entry {last + 1} on are lost."
    elif any(candidate.log["in_use"] for candidate in candidates):
        yield "Members are running. The writes that they accept from now on are lost."
    elif newest > last:
        yield (
            f"The entries {last + 1} to {newest} are not known to be committed and are left out. They may include "
            "the last acknowledged writes."
        )
    elif not used.uses_wal:
        yield "Any writes after the end of the archive are lost."


def unavailable_text(cause: str) -> str:
    """For the plan of a restore without a replay."""
    return "\n".join(["", *wrap(f"The writes since the backup cannot be listed or replayed: {cause}."), ""])
