# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The rule of every restore and recovery: its result has all writes that any reachable source shows of the cluster."""

from __future__ import annotations

import typing as t

from ..refusals import refusal as codes
from ..refusals import terms
from ..refusals.advice import PLAYBOOK, Advice, Text, advise, in_order, join_advice, remedies_of
from ..refusals.refusal import Refusal
from ..state.times import utc_text
from .origin import Origin, parse_origin
from .point_in_time import END

# The kinds of sources.
BACKUP = "backup"
INCREMENT = "increment"
DATABASE = "database"
WAL = "wal"
UNLISTED = "unlisted"
# A restore raises the revision by at least this much.
RESTORE_MARGIN = 500_000_000
_OPTION_OF = {variable: option for option, variable in terms.VARIABLES.items()}


class KnownState(t.NamedTuple):
    """The state of a cluster that a file shows, even a damaged one. `host` is empty on the controller.

    The state ends with the Raft entry `raft_index` of `term`, at about the Unix time `time`. Unknown values are 0 or
    empty. `restore_from` is the value of etcd_cluster_restore_from that leads to this state, if any does.
    """

    kind: str
    path: str
    cluster_id: str
    member_ids: t.Sequence[str] = ()
    raft_index: int = 0
    term: int = 0
    revision: int = 0
    auth_revision: int = 0
    time: float = 0
    origin_text: str = ""
    restore_from: str = ""
    host: str = ""

    @property
    def origin(self) -> Origin:
        return parse_origin(self.origin_text, self.cluster_id)

    @property
    def label(self) -> str:
        return f"{self.path} on {self.host}" if self.host else self.path

    def is_same_cluster(self, other: KnownState) -> bool:
        """Returns whether two states are of one cluster: by their cluster IDs if known, or else by a shared member."""
        if self.cluster_id and other.cluster_id:
            return self.cluster_id == other.cluster_id
        return not set(self.member_ids).isdisjoint(other.member_ids)

    def is_replaced_by(self, other: KnownState) -> bool:
        return any(name in other.origin.replaces for name in (self.cluster_id, *self.member_ids))

    def is_abandoned_by(self, other: KnownState) -> bool:
        """Returns whether the cluster went back before this state, as to a VM snapshot, and on to the other.

        In one history, a later term is never behind. The term 1 is that of a restore, which 3.4 never updates.
        """
        is_behind = 0 < other.raft_index <= self.raft_index or 0 < other.revision < self.revision
        return is_behind and other.term > self.term > 1 and self.is_same_cluster(other)


def later_states(
    result: KnownState, known: t.Sequence[KnownState], settled: t.Iterable[KnownState] = (), name: str = ""
) -> list[KnownState]:
    """Returns the known states with a write that the result of a restore or recovery would lack, the latest first.

    `settled` are further states whose writes are kept, or whose loss the user has confirmed. `name` is the cluster's
    name, if known; a cluster that was restored under another name is a copy.
    """
    covering = [result, *settled]
    later = [
        state
        for state in known
        if _is_relevant(state, result, known, name) and not any(_contains(cover, state) for cover in covering)
    ]
    return sorted(later, key=lambda state: (state.raft_index, state.revision, state.time), reverse=True)


def _is_relevant(state: KnownState, result: KnownState, known: t.Iterable[KnownState], name: str) -> bool:
    """Returns whether a state is or may be of the result's cluster, or of the last one that has replaced it."""
    if state.is_same_cluster(result) or _has_only_time(state):
        return True
    origin = state.origin
    if origin.cluster_id:
        is_successor = result.is_replaced_by(state) and name in ("", origin.name)
    else:
        # Without a record, as after another tool's restore, any restored cluster may be the successor.
        is_successor = max(state.revision, state.raft_index) > max(result.revision, result.raft_index) + RESTORE_MARGIN
    return is_successor and not any(state.is_replaced_by(newer) and not newer.is_same_cluster(state) for newer in known)


def _has_only_time(state: KnownState) -> bool:
    return not (state.cluster_id or state.member_ids)


def _contains(cover: KnownState, state: KnownState) -> bool:
    """Returns whether one state has every write of another."""
    if _has_only_time(state):
        return state.kind != UNLISTED and state.time < cover.time
    if not cover.is_same_cluster(state) or state.revision > cover.revision > 0:
        return False
    if cover.kind == WAL:
        # The end of a WAL may be uncommitted, and another leader may have written other entries there.
        if state.kind == WAL:
            return (state.term, state.raft_index) <= (cover.term, cover.raft_index)
        return 0 < state.term <= cover.term and state.raft_index <= cover.raft_index
    if cover.is_abandoned_by(state):
        return False
    if 0 < state.raft_index <= cover.raft_index or (state.kind == WAL and 0 < state.term < cover.term):
        return True
    if not state.raft_index:
        # The record of a plain backup has no index.
        return 0 < state.revision <= cover.revision
    # Elections and logins raise the index too. The last entry of an increment is always a write.
    has_same_keys = state.kind in (BACKUP, DATABASE) and state.revision == cover.revision > 0
    return has_same_keys and not state.auth_revision > cover.auth_revision > 0


def latest_source(later: t.Sequence[KnownState], known: t.Sequence[KnownState]) -> dict[str, str]:
    """Returns the variables with which `restore` reaches the latest of the later states that any file leads to.

    The result is empty if none does. If damaged files show still later writes, the target is a Raft index.
    """
    sources = [state for state in known if state.restore_from and not any(map(state.is_abandoned_by, known))]
    for latest in later:
        of_cluster = [state for state in sources if state.is_same_cluster(latest)]
        best = max(of_cluster, key=lambda state: (state.raft_index, state.revision, not state.host), default=None)
        logs = [state for state in later if state.kind == WAL and state.raft_index and state.is_same_cluster(latest)]
        if not (best and (logs or _contains(best, latest))):
            continue
        last_index = max(state.raft_index for state in (best, *logs))
        last_term = max(state.term for state in (best, *logs))
        reached = best._replace(raft_index=last_index, term=last_term, revision=0) if logs else best
        # An index would not say which side of a fork is meant.
        is_complete = all(state.is_abandoned_by(reached) for state in later_states(reached, later))
        return {"restore_from": best.restore_from, "restore_until": END if is_complete else str(last_index)}
    return {}


def later_writes_refusal(
    later: t.Sequence[KnownState], source: t.Mapping[str, str], accept: t.Iterable[str], playbook: str = ""
) -> Refusal:
    """Returns the refusal for a result that would lack writes. `source` and `playbook` are as in `source_step`."""
    latest = later[0]
    if latest.kind == UNLISTED:
        message = f"{latest.label} cannot be listed, and may have writes that the result would lack"
        steps = in_order("Make that directory readable, and run this again.", loss_step(accept))
        return Refusal(codes.LATER_WRITES_EXIST, message, steps)
    facts = {
        "cluster": latest.cluster_id,
        "entry": latest.raft_index,
        "revision": latest.revision,
        "saved": latest.time and utc_text(int(latest.time)),
    }
    details = ", ".join(f"{name} {value}" for name, value in facts.items() if value)
    return Refusal(
        codes.LATER_WRITES_EXIST,
        f"{latest.label} ({details}) shows writes that the result would lack",
        in_order(_repair_step(latest, source), source_step(source, playbook), loss_step(accept)),
    )


def loss_step(accept: t.Iterable[str]) -> Text:
    """Returns the advice to confirm the loss, in addition to the codes that the user has accepted."""
    return advise("To lose those writes, add {}.", terms.accept(",".join([*accept, codes.LATER_WRITES_EXIST])))


def _repair_step(latest: KnownState, source: t.Mapping[str, str]) -> Text:
    """Returns how to make the latest state usable, or "" if `source` leads to it."""
    if source.get("restore_until") == END:
        return ""
    if latest.kind == DATABASE:
        return advise("Use another member's data, or that database if it is intact ({}).", terms.RECOVER)
    if latest.kind == WAL and not latest.raft_index:
        return "That WAL cannot be read. If another host has the cluster's data, add it to the group."
    if latest.kind == WAL:
        return (
            "To keep them, save another member's data (etcd_data_dir_snapshot), and restore that snapshot to its end."
        )
    return (
        "That file is damaged or unfinished, no backup leads to it, or the cluster has abandoned its history. "
        "Copy the files again, from all hosts."
    )


def source_step(source: t.Mapping[str, str], playbook: str = "") -> Text:
    """Returns the advice to restore the state that `latest_source` has found, or "" if it has found none.

    `playbook` is the one that takes these variables, if the refused command does not.
    """
    if not source:
        return ""
    if playbook:
        # A module's users need the variables too.
        command = Advice(remedies_of(terms.playbook(playbook, **source), PLAYBOOK))
    else:
        command = join_advice(" ", [terms.setting(_OPTION_OF.get(name, name), value) for name, value in source.items()])
    return advise("To restore the latest state that can be reached, use {}.", command)
