# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Selects the WALs that can continue a backup, and the last entry to apply.

A log's last entries may never have been committed, and its own commit index lags behind the acknowledged writes. Logs
with the same last term are prefixes of one leader's log, so what one of them knows holds for the others.
"""

from __future__ import annotations

import typing as t

from ..records.snapshots import Bundle, LogData
from ..refusals import refusal as codes
from ..refusals.advice import joined
from ..refusals.refusal import Refusal
from ..state.quorum import Quorum

END = "end"
_WITHOUT_REPLAY = "To restore the backup as it is, unset etcd_cluster_restore_until."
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
}


class Backup(t.NamedTuple):
    """`cluster_id` is None without a record."""

    raft_index: int
    cluster_id: str | None
    member_ids: frozenset[str]


class Candidate(t.NamedTuple):
    """A host with the entries up to `committed`, which are known to be committed. It reads any increments first."""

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
    """`candidates` have the entry `last_index`, and are in the order in which to try them. `behind` do not."""

    last_index: int
    candidates: list[Candidate]
    behind: list[Candidate]
    bundle: Bundle | None = None


def choose(
    backup: Backup, logs: t.Sequence[tuple[str, LogData]], until: str, again: bool, archived: t.Sequence[Candidate] = ()
) -> Choice | Refusal:
    """`logs` has the host of each. Data that a restore has set aside is used only to restore `again`.

    `archived` has a candidate for each host that can read the increments.
    """
    if until != END and int(until) < backup.raft_index:
        message = f"etcd_cluster_restore_until is {until}, but the backup already ends with entry {backup.raft_index}"
        return Refusal(
            codes.INVALID_VARIABLE,
            message,
            "Set etcd_cluster_restore_from to an older backup, or raise etcd_cluster_restore_until.",
        )
    related = [(host, log) for host, log in logs if _is_of(backup, log)]
    usable = [(host, log) for host, log in related if again or not log["suffix"]]
    # Without the WAL that a restore has set aside, `end` would lose its last writes.
    is_archived = archived and (not related or (until != END and int(until) <= archived[0].committed))
    if not (usable or is_archived):
        return _no_log(backup, logs, related)
    found = [Candidate(host, log, _committed(log, [one for _host, one in usable])) for host, log in usable]
    if archived:
        found = [candidate for candidate in found if candidate.committed > archived[0].committed] + list(archived)
    found.sort(key=lambda one: -one.committed)
    last_index = max(backup.raft_index, found[0].committed) if until == END else int(until)
    candidates = [one for one in found if max(backup.raft_index, one.committed) >= last_index]
    if not candidates:
        return _not_committed(last_index, max(backup.raft_index, found[0].committed))
    return Choice(last_index, candidates, found[len(candidates) :])


def _is_of(backup: Backup, log: LogData) -> bool:
    if backup.cluster_id:
        return log["cluster_id"] == backup.cluster_id
    return not backup.member_ids.isdisjoint([log["member_id"], *log["voters"]])


def _committed(log: LogData, logs: t.Sequence[LogData]) -> int:
    """Returns the last entry of `log` that is on a quorum, or that a log of the same term records as committed."""
    same_term = [other for other in logs if other["last_term"] == log["last_term"]]
    ends = {other["member_id"]: other["last_index"] for other in same_term if other["member_id"] in log["voters"]}
    on_quorum = [index for index in ends.values() if _is_on_quorum(index, ends.values(), len(log["voters"]))]
    recorded = [min(other["commit"], other["last_index"]) for other in same_term]
    return max(log["commit"], min(log["last_index"], max([*on_quorum, *recorded])))


def _is_on_quorum(index: int, ends: t.Iterable[int], voters: int) -> bool:
    """Returns whether a quorum has the entry. `ends` has the last index of each voting member whose log is known."""
    copies = sum(1 for end in ends if end >= index)
    return Quorum(voters, copies).holds


def _no_log(backup: Backup, logs: t.Sequence[tuple[str, LogData]], kept: t.Sequence[tuple[str, LogData]]) -> Refusal:
    cluster = f"the backup's cluster {backup.cluster_id or ''}".rstrip()
    if kept:
        return Refusal(
            codes.WAL_MISMATCH,
            f"{cluster} was replaced by a restore, which has kept its WAL in {kept[0][1]['directory']} on {kept[0][0]}",
            "To use that WAL and lose the writes since the restore, set etcd_cluster_restore_again to a new label.",
        )
    others = [
        f"{host} has that of {log['cluster_id']}" for host, log in logs if log["cluster_id"] and not log["suffix"]
    ]
    message = "; ".join([f"no host has a readable WAL of {cluster}", *others])
    if others:
        return Refusal(
            codes.WAL_MISMATCH, message, f"Set etcd_cluster_restore_from to a backup of that cluster. {_WITHOUT_REPLAY}"
        )
    return Refusal(
        codes.WAL_INCOMPLETE,
        message,
        f"Add a host with its data to the group, or put its increments beside the backup. {_WITHOUT_REPLAY}",
    )


def _not_committed(index: int, committed: int) -> Refusal:
    return Refusal(
        codes.ENTRY_NOT_COMMITTED,
        f"entry {index} is not known to be committed; the last one that is has the index {committed}",
        f"Choose an earlier entry, or use -e etcd_cluster_restore_until={END}.",
    )


def incomplete(start: int, last_index: int, problem: str) -> Refusal:
    message = f"the WAL does not have the entries {start + 1} to {last_index}: {problem}"
    return Refusal(codes.WAL_INCOMPLETE, message, f"Set etcd_cluster_restore_from to a newer backup. {_WITHOUT_REPLAY}")


def other_history(directory: str, difference: str) -> Refusal:
    return Refusal(
        codes.WAL_MISMATCH,
        f"the WAL in {directory} does not continue the backup, as happens if a cluster is created again with the same "
        f"IDs: {difference}",
        f"Set etcd_cluster_restore_from to a backup that was taken since then. {_WITHOUT_REPLAY}",
    )


def none_usable(refusals: t.Sequence[tuple[str, Refusal]], choice: Choice, start: int) -> Refusal:
    """`refusals` has the host of each candidate. A WAL that ends earlier would lose writes, and was not tried."""
    message = ".\n".join(f"on {host}, {one.message}" for host, one in refusals)
    steps = list(dict.fromkeys(one.next_step for _host, one in refusals))
    for one in [one for one in choice.behind if one.committed > start][:1]:
        until = f"-e etcd_cluster_restore_until={one.committed}"
        steps.insert(0, f"The {one.label} ends earlier. To lose the later writes, use {until}.")
    return Refusal(refusals[0][1].code, message, joined(" ", steps))
