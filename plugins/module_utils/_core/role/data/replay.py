# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The choice of the WALs that a point-in-time restore replays on top of a backup, and their text in the plan."""

from __future__ import annotations

import typing as t

from ...archive import target
from ...backup import point_in_time
from ...backup.checkpoints import Checkpoint
from ...backup.origin import parse_origin
from ...backup.point_in_time import END, NO_LOG, Candidate, Choice
from ...output.failed_result import kind_of, with_next_step
from ...output.lines import wrap
from ...records.cluster import MemberProgress
from ...records.snapshots import ArchiveData, Bundle, LogData, ReplayOrigin
from ...refusals import terms
from ...refusals.advice import PLAYBOOK, advise, in_order, next_step_in
from ...refusals.refusal import Refusal
from ...state.hosts import ABSENT, EMPTY, STAGED
from ..run.state import Run


def replay_origin(run: Run) -> ReplayOrigin:
    """Returns what identifies this WAL replay: the backup's checksum and etcd_cluster_restore_until."""
    return {"sha256": run.snapshot["snapshot"]["sha256"], "until": run.options["restore_until"]}


def _own_logs(run: Run) -> list[LogData]:
    """Returns the current WALs of the backup's cluster."""
    logs = (log for host in run.everywhere for log in host.logs["logs"] if not log["suffix"])
    return [log for log in logs if point_in_time.is_same_cluster(_backup_of(run), log)]


def may_grow(run: Run) -> bool:
    """Returns whether members can add writes to the target of a whole restore. A stopped member may be started."""
    return run.operation.restores_file and run.options["restore_until"] == END and bool(_own_logs(run))


def has_grown(run: Run, term: int, last_index: int) -> bool:
    """Returns whether a WAL has entries that follow or replace the last replayed one. Its `term` is 0 if unknown."""
    return any((log["last_term"], log["last_index"]) > (term or log["last_term"], last_index) for log in _own_logs(run))


def failure_after_stop(result: t.Mapping[str, t.Any]) -> dict[str, t.Any]:
    """Adds to the failed result of a repeated replay that the members are stopped, and how to go on with their data."""
    kind = kind_of(result)
    if not kind:
        return dict(result)
    start = advise("The members are stopped, and still have their data. To use that, start them ({}).", terms.START)
    return with_next_step(result, in_order(next_step_in(result[kind]), start), PLAYBOOK)


def stops_at_target(run: Run) -> bool:
    """Returns whether the run needs no increment after its target. The other runs also search the later writes."""
    return not (run.check_mode or run.operation.copies_keys)


def choose_source(run: Run, bundle: Bundle | None = None) -> Choice | Refusal:
    """Selects the last Raft entry to replay and the hosts that can provide it, or refuses if entries are missing.

    `bundle` has the backup's increments from the WAL archive, if there are any.
    """
    archive = bundle["archive"] if bundle else None
    until = target.resolve_restore_target(run.options["restore_until"], archive)
    if isinstance(until, Refusal):
        return until
    choice = choose_logs(run, until, archive)
    if archive and archive["gap"]:
        full_replay = choose_logs(run, END, archive)
        reachable_index = archive["last_index"] if isinstance(full_replay, Refusal) else full_replay.last_index
        wanted_index = archive["known_index"] if until == END else int(until)
        if wanted_index > reachable_index and (run.options["restore_until"] or isinstance(choice, Refusal)):
            return target.gap_refusal(archive, reachable_index)
    if isinstance(choice, Refusal):
        return choice
    return choice._replace(bundle=bundle)


def choose_logs(run: Run, until: str, archive: ArchiveData | None = None) -> Choice | Refusal:
    """Returns the WALs and archives that continue the backup up to `until`, the preferred one first, or a refusal."""
    backup = _backup_of(run, archive)
    logs = []
    for host in run.everywhere:
        logs += [(host.host, log) for log in _readable_logs(host)]
    # Copying keys loses no write, so it may always use a WAL that a restore has set aside.
    again = bool(run.options["restore_again"]) or run.operation.copies_keys
    archived = []
    if archive and archive["is_related"]:
        archived = [Candidate(host.host, NO_LOG, archive["last_index"]) for host in run.everywhere]
    elif run.options["restore_until"] == END and all(_has_wal_or_nothing(host, backup) for host in run.everywhere):
        # The backup itself is the latest state, unless one of those WALs goes further.
        archived = [Candidate(host.host, NO_LOG, backup.raft_index) for host in run.everywhere]
    choice = point_in_time.choose_replay(backup, logs, until, again, archived)
    if isinstance(choice, Refusal):
        return choice
    candidates = choice.candidates
    if not run.options["restore_until"]:
        # In a busy cluster, the WALs were read at different times. A search fails over if one is still behind.
        candidates = [*candidates, *(behind for behind in choice.behind if _is_current(behind, candidates[0]))]
    # WALs precede the archive. The host that has the backup comes first, because nothing must be copied to it.
    ordered = sorted(candidates, key=lambda candidate: (not candidate.uses_wal, candidate.host != run.source["host"]))
    return choice._replace(candidates=ordered)


def _backup_of(run: Run, archive: ArchiveData | None = None) -> point_in_time.Backup:
    snapshot = run.snapshot["snapshot"]
    members = frozenset(member["id"] for member in snapshot["members"] or ())
    term = max(run.snapshot_contents["term"], archive["last_term"] if archive else 0)
    return point_in_time.Backup(run.snapshot_contents["raft_index"], snapshot["cluster_id"], members, term)


def _readable_logs(host: Run) -> list[LogData]:
    """Returns a host's WALs, without those that are so damaged that nothing shows how far they have reached."""
    return [log for log in host.logs["logs"] if log["last_index"] or log["commit"]]


def _has_wal_or_nothing(host: Run, backup: point_in_time.Backup) -> bool:
    """Returns whether a host has a readable WAL of the backup's cluster or of an earlier one, or no member data."""
    replaced = parse_origin(host.snapshot_contents["origin"], backup.cluster_id or "").replaces
    logs = [log for log in _readable_logs(host) if not log["suffix"]]
    has_wal = any(point_in_time.is_same_cluster(backup, log) or log["cluster_id"] in replaced for log in logs)
    return has_wal or host.observed["host"]["data_dir"]["state"] in (ABSENT, EMPTY, STAGED)


def preferring_archive(choice: Choice) -> Choice:
    """Returns the choice without the members' WALs if the archive alone has the last entry to replay.

    A search for deletions must use the original choice, because the later deletions are only in the WALs.
    """
    archived = [candidate for candidate in choice.candidates if not candidate.uses_wal]
    return choice._replace(candidates=archived or choice.candidates)


def _is_current(candidate: Candidate, newest: Candidate) -> bool:
    """Returns whether a running member writes to the candidate's WAL, in the same Raft term as the newest WAL."""
    return candidate.log["in_use"] and candidate.log["last_term"] == newest.log["last_term"]


def needs_status(choice: Choice) -> bool:
    """Returns whether a running member may show more of the replayed entries than its database does."""
    logs = [candidate.log for candidate in choice.candidates]
    return any(log["in_use"] and log["checkpoint"] and log["checkpoint"]["index"] < choice.last_index for log in logs)


def member_checkpoints(choice: Choice, used: Candidate, members: t.Iterable[MemberProgress]) -> dict[str, t.Any]:
    """Returns, by host, the state of each member that has the same log as the candidate `used`.

    `members` has the status of the running members.
    """
    statuses = {member["id"]: member for member in members}
    checkpoints = {}
    for host, log, _committed in (*choice.behind, *choice.candidates):
        if not (log["checkpoint"] and log["last_term"] == used.log["last_term"]):
            continue
        checkpoint = Checkpoint(**log["checkpoint"])
        status = statuses.get(log["member_id"] or "")
        if status and log["in_use"]:
            applied = min(status["raft_applied_index"] or 0, choice.last_index)
            # A status has nothing on leases and users.
            extended = checkpoint.extended(applied, status["revision"] or 0)
            checkpoint = checkpoint if extended == checkpoint else extended._replace(leases="", auth="")
        checkpoints[host] = checkpoint._asdict()
    return checkpoints


def has_binary(run: Run, choice: Choice) -> bool:
    """Returns whether any host that could replay the WAL has an etcd binary or container image."""
    hosts = [run.of(candidate.host) for candidate in choice.candidates]
    return any(host.observed["version"] or host.desired["image"] for host in hosts)


def needs_installation(run: Run, choice: Choice) -> bool:
    """Returns whether etcd must be installed for a replay that needs no member's WAL, as on new hosts."""
    needs_no_wal = choice.bundle is not None or not choice.candidates[0].uses_wal
    return needs_no_wal and not has_binary(run, choice)


def verification_text(run: Run, last_index: int, verified_index: int) -> str:
    """Returns the sentences that say up to which entry a replay is known to equal the original cluster."""
    return point_in_time.verification_text(run.snapshot_contents["raft_index"], last_index, verified_index)


def plan_text(run: Run, choice: Choice, used: Candidate, verification: str) -> str:
    """Returns the plan's paragraphs on the WAL replay from the source `used`.

    `verification` is empty if the entries were not replayed, as in check mode on a host without etcd.
    """
    return archive_text(run, choice) + _paragraph(_replay_sentences(run, choice, used, verification))


def archive_text(run: Run, choice: Choice) -> str:
    """Returns the plan's paragraph on the backup and its increments. Empty if only a member's WAL continues it."""
    if choice.bundle is None and choice.candidates[0].uses_wal:
        return ""
    selection = run.source.get("selection")
    reasons = [selection["reason"]] if selection and selection["reason"] else []
    archive = choice.bundle["archive"] if choice.bundle else None
    sentences = target.archive_sentences(run.options["restore_until"], archive, run.snapshot_contents["time"])
    return _paragraph([*reasons, *sentences])


def _paragraph(sentences: t.Iterable[str]) -> str:
    """Returns the sentences after a blank line, each wrapped on its own lines. Empty if there are none."""
    lines = []
    for sentence in sentences:
        lines += wrap(sentence)
    if not lines:
        return ""
    return "\n".join(["", *lines, ""])


def _replay_sentences(run: Run, choice: Choice, used: Candidate, verification: str) -> t.Iterator[str]:
    """Yields the plan's sentences on which Raft entries after the backup are or could be replayed, or are lost."""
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
    if last > start or used.uses_wal:
        yield f"The backup ends with entry {start}. The {source} continues it up to entry {last}."
        yield (
            verification
            or f"Check mode has no etcd binary on {used.host}, so the figures above are those of the backup."
        )
    yield from _lost_writes_sentences(run, choice, used)


def _lost_writes_sentences(run: Run, choice: Choice, used: Candidate) -> t.Iterator[str]:
    """Yields a sentence on the writes that follow a WAL replay, if there may be any."""
    until = run.options["restore_until"]
    last = choice.last_index
    candidates = [*choice.candidates, *choice.behind]
    if until != END and any(candidate.committed > last for candidate in candidates):
        yield f"The writes from entry {last + 1} on are lost."
    elif may_grow(run) and any(log["in_use"] for log in _own_logs(run)):
        yield "Members are running. Once they are stopped, the replay is repeated to keep their last writes."
    elif any(candidate.log["in_use"] for candidate in candidates):
        yield "Members are running. The writes that they accept from now on are lost."
    elif not used.uses_wal:
        yield "Any later writes are lost."


def unavailable_text(cause: str) -> str:
    """Returns the plan's note on why the writes since the backup cannot be replayed."""
    return "\n".join(["", *wrap(f"The writes since the backup cannot be listed or replayed: {cause}."), ""])
