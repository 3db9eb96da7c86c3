# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the WALs that can continue a backup, and the last entry to apply.

A log's own commit index lags behind the acknowledged writes, so the newest log is applied to its end, as in a recovery.
The end of a log with an older term may have been overwritten, so that log counts only up to its commit index.
"""

from __future__ import annotations

import typing as t

from ..records.snapshots import Bundle, LogData
from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import Advice, Text, advise, in_order, join_advice
from ..refusals.refusal import Refusal

END = "end"
_AGAIN = "restore_again"
_WITHOUT_REPLAY = advise("To restore the backup as it is, use {}.", Advice("no until", terms.setting("until", "")))
_OTHER_BACKUP = terms.setting("src", "FILE")
# The log of a candidate that reads only increments.
NO_LOG: LogData = {
    "directory": "",
    "suffix": "",
    "cluster_id": None,
    "member_id": None,
    "voters": [],
    "last_term": 0,
    "last_index": 0,
    "commit": 0,
    "in_use": False,
    "modified": 0,
    "checkpoint": None,
    "put_digests": (),
}


class Backup(t.NamedTuple):
    """The last Raft entry and the cluster of a backup. `cluster_id` is None if the backup has no metadata record.

    `term` is the highest that the backup and its increments show, or 0.
    """

    raft_index: int
    cluster_id: str | None
    member_ids: frozenset[str]
    term: int = 0


class Candidate(t.NamedTuple):
    """A host that can provide the Raft entries up to `committed`, each of which may have been acknowledged.

    The host reads any archived increments before its WAL.
    """

    host: str
    log: LogData
    committed: int

    @property
    def uses_wal(self) -> bool:
        return self.log != NO_LOG

    @property
    def label(self) -> str:
        return f"WAL on {self.host}" if self.uses_wal else "archive"


class Choice(t.NamedTuple):
    """The last Raft entry to replay, and the hosts that can provide the entries.

    `candidates` have the entry `last_index`, and are in the order in which to try them. `behind` end earlier.
    """

    last_index: int
    candidates: list[Candidate]
    behind: list[Candidate]
    bundle: Bundle | None = None


def choose_replay(
    backup: Backup, logs: t.Sequence[tuple[str, LogData]], until: str, again: bool, archived: t.Sequence[Candidate] = ()
) -> Choice | Refusal:
    """Chooses the last entry to replay on top of a backup, and the hosts that can provide the entries.

    logs: pairs of a host name and a WAL on that host.
    until: a Raft index, or `end` for the last entry that may have been acknowledged.
    again: whether to also use the WALs that an earlier restore has set aside.
    archived: a candidate for each host that can read the archived increments.
    """
    if until != END and int(until) < backup.raft_index:
        return _target_precedes_backup(backup, until)
    related = [(host, log) for host, log in logs if is_same_cluster(backup, log)]
    # Only a WAL that was set aside has a suffix.
    usable = [(host, log) for host, log in related if again or not log["suffix"]]
    archive_has_target = archived and until != END and int(until) <= archived[0].committed
    # Without the WAL that a restore has set aside, `end` would lose its last writes.
    has_only_archive = archived and not related
    if not (usable or archive_has_target or has_only_archive):
        return _no_usable_log(backup, logs, related)

    ranked = _rank_candidates(usable, archived, backup.term)
    last_committed = max(backup.raft_index, ranked[0].committed)
    last_index = last_committed if until == END else int(until)
    candidates = [candidate for candidate in ranked if max(backup.raft_index, candidate.committed) >= last_index]
    if not candidates:
        return entry_not_committed(last_index, last_committed)
    return Choice(last_index, candidates, behind=ranked[len(candidates) :])


def _rank_candidates(
    logs: t.Sequence[tuple[str, LogData]], archived: t.Sequence[Candidate], saved_term: int
) -> list[Candidate]:
    """Returns the sources of entries, the furthest-reaching first. Omits a WAL that adds nothing to the archive."""
    newest_term = max([saved_term, *(log["last_term"] for _host, log in logs)])
    candidates = [Candidate(host, log, _last_usable_index(log, newest_term)) for host, log in logs]
    if archived:
        candidates = [candidate for candidate in candidates if candidate.committed > archived[0].committed]
        candidates.extend(archived)
    return sorted(candidates, key=lambda candidate: -candidate.committed)


def is_same_cluster(backup: Backup, log: LogData) -> bool:
    """Returns whether a WAL is from the backup's cluster: by the cluster ID if known, or else by a shared member."""
    if backup.cluster_id:
        return log["cluster_id"] == backup.cluster_id
    return not backup.member_ids.isdisjoint([log["member_id"], *log["voters"]])


def _last_usable_index(log: LogData, newest_term: int) -> int:
    """Returns the last entry of a log that may have been acknowledged. A damaged log may lack that entry."""
    if log["last_term"] < newest_term:
        return log["commit"]
    return max(log["commit"], log["last_index"])


def _target_precedes_backup(backup: Backup, until: str) -> Refusal:
    return Refusal(
        codes.INVALID_VARIABLE,
        f"etcd_cluster_restore_until is {until}, but the backup already ends with entry {backup.raft_index}",
        "Set etcd_cluster_restore_from to an older backup, or raise etcd_cluster_restore_until.",
    )


def _no_usable_log(
    backup: Backup, logs: t.Sequence[tuple[str, LogData]], set_aside: t.Sequence[tuple[str, LogData]]
) -> Refusal:
    """Returns the refusal for a replay when no host has a current WAL of the backup's cluster.

    `logs` has every WAL with its host, and `set_aside` those of the backup's cluster that a restore has replaced.
    """
    cluster = f"the backup's cluster {backup.cluster_id or ''}".rstrip()
    if set_aside:
        host, log = set_aside[0]
        return Refusal(
            codes.WAL_MISMATCH,
            f"{cluster} was replaced by a restore, which has kept its WAL in {log['directory']} on {host}",
            advise("To use that WAL and lose the writes since the restore, use {}.", _again(logs)),
        )
    other_clusters = [
        f"{host} has that of {log['cluster_id']}" for host, log in logs if log["cluster_id"] and not log["suffix"]
    ]
    message = "; ".join([f"no host has a readable WAL of {cluster}", *other_clusters])
    if other_clusters:
        step = advise("Restore a backup of that cluster ({}).", _OTHER_BACKUP)
        return Refusal(codes.WAL_MISMATCH, message, in_order(step, _WITHOUT_REPLAY))
    return Refusal(
        codes.WAL_INCOMPLETE,
        message,
        in_order("Add a host with its data to the group, or put its increments beside the backup.", _WITHOUT_REPLAY),
    )


def again_label(cluster_id: str) -> str:
    """Returns the etcd_cluster_restore_again with which a restore replaces the cluster that an earlier one has made."""
    return f"after-{cluster_id}"


def again_setting(cluster_id: str) -> Text:
    """Returns that variable with its value, for use in advice."""
    return terms.setting(_AGAIN, again_label(cluster_id))


def _again(logs: t.Sequence[tuple[str, LogData]]) -> Text:
    """Returns the setting that lets a restore use the WALs that were set aside. Its label names the newest WAL."""
    _host, newest = max(logs, key=lambda pair: (not pair[1]["suffix"], pair[1]["suffix"]))
    return again_setting(newest["cluster_id"] or "unknown")


def entry_not_committed(index: int, committed: int) -> Refusal:
    return Refusal(
        codes.ENTRY_NOT_COMMITTED,
        f"no usable log has entry {index}; the last entry is {committed}",
        advise("Choose an earlier entry, or use {}.", terms.setting("until", END)),
    )


def wal_incomplete(start: int, last_index: int, problem: str) -> Refusal:
    """Returns the refusal for a WAL that lacks some of the entries after `start`, up to `last_index`."""
    message = f"the WAL does not have the entries {start + 1} to {last_index}: {problem}"
    step = advise("Restore a newer backup ({}).", _OTHER_BACKUP)
    return Refusal(codes.WAL_INCOMPLETE, message, in_order(step, _WITHOUT_REPLAY))


def other_history(directory: str, difference: str) -> Refusal:
    """Returns the refusal for a WAL that has the backup's IDs, but different writes."""
    return Refusal(
        codes.WAL_MISMATCH,
        f"the WAL in {directory} does not continue the backup, as happens if a cluster is created again with the same "
        f"IDs, or returns to a VM snapshot: {difference}",
        in_order(
            advise("Restore a backup that was taken since then ({}).", _OTHER_BACKUP),
            advise("To keep the members' data instead, run {}.", terms.RECOVER),
            _WITHOUT_REPLAY,
        ),
    )


def replay_differs(difference: str, verified_index: int, accept: t.Sequence[str]) -> Refusal:
    """Returns the refusal for a replay whose result the original cluster never had."""
    accepted = terms.accept(",".join([*accept, codes.REPLAY_DIFFERS]))
    return Refusal(
        codes.REPLAY_DIFFERS,
        f"the replay differs from the original cluster after entry {verified_index}, the last that is verified. "
        f"{difference}",
        advise(
            "Restore a later backup if there is one, or replay with the etcd version that the cluster ran at the time. "
            "To lose the later writes, use {}. To restore the differing result, add {}.",
            terms.setting("until", str(verified_index)),
            accepted,
        ),
    )


def compaction_differs(before: tuple[int, int], after: tuple[int, int]) -> Refusal:
    """Returns the refusal for a compaction that has changed the revision or the key count of a replayed database."""
    return Refusal(
        codes.REPLAY_DIFFERS,
        f"etcd has changed the replayed database from revision {before[0]} with {before[1]} keys to revision "
        f"{after[0]} with {after[1]} keys during its compaction",
        advise("Set {} to an earlier entry, or use another etcd version.", terms.option("until")),
    )


def with_drill(missing_binary: Refusal) -> Refusal:
    """Returns the refusal for a host without etcd, with the advice to replay the increments on the controller."""
    drill = "Or make a snapshot on the controller (etcd_backup with replay_with and output), and restore from that."
    return missing_binary._replace(next_step=join_advice(" ", (missing_binary.next_step, drill)))


def verification_text(start: int, last_index: int, verified_index: int) -> str:
    """Returns the sentences that say up to which entry a replay from the entry `start` is known to be right."""
    if verified_index >= last_index:
        return f"The result is verified against the original cluster up to its last entry, {last_index}."
    unverified = f"The entries {verified_index + 1} to {last_index} are unverified."
    if verified_index <= start:
        return f"The replay is not verified against the original cluster. {unverified}"
    return f"The result is verified against the original cluster up to entry {verified_index}. {unverified}"


def no_usable_wal(refusals: t.Sequence[tuple[str, Refusal]], choice: Choice, start: int) -> Refusal:
    """Combines the refusals of all hosts that failed to replay their WAL. `start` is the backup's last entry."""
    message = ".\n".join(f"on {host}, {refusal.message}" for host, refusal in refusals)
    steps = [refusal.next_step for _host, refusal in refusals]
    # A WAL that ends earlier would lose writes, so it was not tried.
    fallbacks = [candidate for candidate in choice.behind if candidate.committed > start]
    if fallbacks:
        until = terms.setting("until", str(fallbacks[0].committed))
        steps.insert(0, advise("The {} ends earlier. To lose the later writes, use {}.", fallbacks[0].label, until))
    _host, first_refusal = refusals[0]
    return Refusal(first_refusal.code, message, in_order(*steps))
