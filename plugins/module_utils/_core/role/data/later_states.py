# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Applies the rule on later writes to a restore: collects the known states, and tells whose loss is confirmed."""

from __future__ import annotations

import typing as t

from ...archive.states import continued_state, replayed_state
from ...backup.later_writes.history import has_other_puts, has_same_puts, without_earlier_histories
from ...backup.later_writes.rule import RESTORE_MARGIN, later_states
from ...backup.later_writes.state import BACKUP, DATABASE, WAL, KnownState, is_at_most, with_known_identity
from ...backup.point_in_time import END, Choice
from ...records.snapshots import ArchiveData, LogData
from ...state.quorum import Quorum
from ...state.times import unix_time
from ..run.state import Run


def stored_states(run: Run) -> list[KnownState]:
    """Returns the states in the files on the controller and the hosts, including the members' databases."""
    selection = None if run.operation.uses_survivor else run.source.get("selection")
    fields = list(selection["states"]) if selection else []
    # The selection knows which of its backups are damaged, and its directory may be the controller's own.
    selected = {("", state["path"]) for state in fields}
    for host in run.everywhere:
        fields += [state for state in host.logs["states"] if (state["host"], state["path"]) not in selected]
    return [KnownState(**state) for state in fields]


def known_states(run: Run) -> list[KnownState]:
    """Returns the stored states, and those of the members' WALs."""
    return [
        *stored_states(run),
        *(state for host in run.everywhere for state in wal_states(host.host, host.logs["logs"])),
    ]


def _current_logs(logs: t.Iterable[LogData]) -> list[LogData]:
    """Returns each WAL that identifies its cluster and was not set aside."""
    return [log for log in logs if log["cluster_id"] and not log["suffix"]]


def wal_states(host: str, logs: t.Iterable[LogData]) -> list[KnownState]:
    """Returns the state of a host's current WAL in a list, which is empty without one."""
    return [
        KnownState(
            kind=WAL,
            path=log["directory"],
            cluster_id=log["cluster_id"],
            member_ids=tuple(filter(None, [log["member_id"], *log["voters"]])),
            raft_index=max(log["last_index"], log["commit"]) or None,
            term=log["last_term"] or None,
            time=log["modified"],
            member_id=log["member_id"],
            put_digests=log["put_digests"],
            host=host,
        )
        for log in _current_logs(logs)
    ]


def located_on(host: str, states: t.Iterable[KnownState], logs: t.Iterable[LogData]) -> list[KnownState]:
    """Returns a host's states with its name. Its database gets the IDs and the time of the member's WAL."""
    current = next((log for log in logs if not log["suffix"]), None)
    located = []
    for state in states:
        if state.kind == DATABASE and current:
            with_ids = state._replace(cluster_id=current["cluster_id"], member_id=current["member_id"])
            located.append(with_ids._replace(host=host, time=current["modified"]))
        else:
            located.append(state._replace(host=host))
    return located


def databases_of(run: Run, cluster_id: str) -> list[KnownState]:
    return [state for state in stored_states(run) if state.kind == DATABASE and state.cluster_id == cluster_id]


def backup_state(run: Run) -> KnownState:
    """Returns the state in the snapshot to restore."""
    snapshot = run.snapshot["snapshot"]
    contents = run.snapshot_contents
    return KnownState(
        kind=BACKUP,
        path=snapshot["path"],
        cluster_id=snapshot["cluster_id"],
        member_ids=tuple(member["id"] for member in snapshot["members"] or ()),
        raft_index=contents["raft_index"],
        term=contents["term"] or None,
        revision=snapshot["revision"],
        auth_revision=contents["auth_revision"] or None,
        time=unix_time(snapshot["taken_at"] or contents["modified"]),
        has_authentication=snapshot["authentication"],
        is_stale=bool(snapshot["is_stale"]),
        put_digests=contents["put_digests"],
        origin_text=contents["origin"],
    )


def end_state(run: Run, archive: ArchiveData | None, choice: Choice | None) -> KnownState:
    """Returns the state to which the increments and any chosen WAL lead from the backup."""
    state = replayed_state(backup_state(run), archive) if archive else backup_state(run)
    if choice is None or is_at_most(choice.last_index, state.raft_index):
        return state
    log = choice.candidates[0].log
    return continued_state(state, choice.last_index, log["last_term"], log["modified"])


def with_replayed_users(run: Run, choice: Choice, replayed: t.Mapping[str, t.Any]) -> KnownState:
    """Returns the state to which a replay has led, with the users that the description of its snapshot shows."""
    return end_state(run, choice.bundle["archive"] if choice.bundle else None, choice)._replace(
        auth_revision=replayed["auth_revision"] or None,
        has_authentication=replayed["snapshot"]["authentication"],
    )


def with_latest_users(run: Run, result: KnownState) -> KnownState:
    """Returns the end of a replay as if it had every known change of users, so that only its keys are judged.

    Only the replay itself shows which of those changes the entries have.
    """
    revisions = [state.auth_revision for state in (result, *stored_states(run)) if state.auth_revision]
    return result._replace(auth_revision=max(revisions, default=None))


def lacking_states(
    run: Run, result: KnownState, known: t.Sequence[KnownState], is_finished: bool = False
) -> list[KnownState]:
    """Returns the known states with writes that the result lacks, unless etcd_cluster_forget confirms their loss.

    That variable is needed to replace a member's database. With `end`, it confirms only the loss of other clusters.
    """
    selection = run.source.get("selection")
    known = without_earlier_histories(result, known)
    if selection and selection["label"]:
        # The user has named the cluster, and so no other of that directory, nor any that has replaced it.
        listed = [state for state in known if state.path in selection["others"] and not has_same_puts(state, result)]
        known = [state for state in known if not (state in listed or _is_other(state, result))]
    with_database = {state.host for state in known if state.kind == DATABASE}
    members = [state for state in known if state.kind in (DATABASE, WAL) and state.host in with_database]
    if run.options["restore_until"] == END and not is_finished:
        known = [state for state in known if state.kind != WAL]
        settled = [state for state in members if _is_other(state, result)]
    else:
        settled = [*members, *_already_replaced(stored_states(run))]
    return later_states(result, known, settled, run.options["name"])


def successor_states(run: Run, result: KnownState) -> list[KnownState]:
    """Returns the states of a cluster that has replaced the result's, even if the user has confirmed their loss."""
    known = known_states(run)
    # Another tool's snapshot lacks the cluster ID that its successor has recorded.
    result = with_known_identity(result, known)
    others = [state for state in known if state.is_identified and not state.is_same_cluster(result)]
    return later_states(result, others, name=run.options["name"])


def _is_other(state: KnownState, result: KnownState) -> bool:
    """Returns whether a state is known to be of another cluster than the result, even one with the same ID."""
    return has_other_puts(state, result) or (state.is_identified and not state.is_same_cluster(result))


def _already_replaced(states: t.Iterable[KnownState]) -> t.Iterator[KnownState]:
    """Yields the states whose loss was confirmed in the restores that have made the members' databases."""
    for database in (state for state in states if state.kind == DATABASE):
        for name, index in database.origin.replaces.items():
            # The name is the ID of a cluster, or of one of its members.
            yield KnownState(BACKUP, "", name, raft_index=index)
            yield KnownState(BACKUP, "", member_ids=(name,), raft_index=index)


def _related_states(run: Run) -> list[KnownState]:
    """Returns the states of the snapshot's cluster, of those that have replaced it, and of the hosts' members."""
    known = known_states(run)
    sources = [backup_state(run), *(state for state in known if state.kind in (DATABASE, WAL))]
    related = [
        state
        for state in known
        if any(state.is_same_cluster(source) or source.is_replaced_by(state) for source in sources)
        and state.origin.name in ("", run.options["name"])
    ]
    return [*sources, *related]


def known_revisions(run: Run) -> list[int]:
    """Returns the revisions that the cluster's clients may have seen, according to its files."""
    result = backup_state(run)
    unrecorded = later_states(result, stored_states(run), name=run.options["name"])
    return [state.revision for state in (*_related_states(run), *unrecorded) if state.revision]


def replaced_clusters(run: Run) -> dict[str, int]:
    """Returns the clusters that the restored one succeeds, each with the last Raft index that the run knows of.

    A member ID stands for a cluster whose ID is unknown.
    """
    indexes = []
    for state in _related_states(run):
        indexes += [*state.origin.replaces.items(), (_name_of(state), state.raft_index or 0)]
    logs = [log for host in run.everywhere for log in _current_logs(host.logs["logs"])]
    for log in logs:
        running = sum(1 for peer in logs if peer["in_use"] and peer["cluster_id"] == log["cluster_id"])
        if Quorum(len(log["voters"]), running).holds:
            # This run replaces whatever they write until they stop.
            indexes.append((log["cluster_id"] or "", log["last_index"] + RESTORE_MARGIN))
    if run.operation.uses_survivor:
        # The members have been stopped and read again since their WALs were described.
        directories = [host.data_dir["directory"] for host in run.everywhere]
        indexes += [(directory["cluster_id"], directory["last_index"] or 0) for directory in directories]
    return dict(sorted((name, index) for name, index in indexes if name))


def _name_of(state: KnownState) -> str:
    return state.cluster_id or min(state.member_ids, default="")
