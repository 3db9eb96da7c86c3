# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns a plan into the ordered actions (moves) over which the role's tasks loop. Every host gets the same list."""

from __future__ import annotations

import typing as t

from ...records.cluster import MemberIdentity, MoveData
from ...records.steps import Turn
from ..clients.clients import has_clients
from ..clients.endpoints import endpoints_after
from ..data.rebuild import joining_members, rebuilds_foreign
from ..data.removal import can_stop_first
from .pending import rolling_renewals, unused_tls_files
from .state import Run, find_named

_TASK_FILES = {
    **dict.fromkeys(("bootstrap", "start_all", "start_existing"), "start"),
    **dict.fromkeys(("upgrade", "downgrade", "take_snapshot"), "restart"),
    "start": "join",
}


def moves(run: Run) -> list[Turn]:
    """Returns the actions for the role's task loop: first certificate renewals, then those of the plan.

    Each action names a file in tasks/moves. The list may end early with `plan_again`, which applies a new plan.
    """
    planned = [] if run.check_mode or run.certificates_only else planned_moves(run)
    tls_moves = []
    if any(map(unused_tls_files, run.everywhere)):
        tls_moves.append(_move(run, "activate_tls"))
    tls_moves += [_move(run, "renew_certificates", name) for name in rolling_renewals(run)]
    # Stopped members reveal the membership only once they run. All Raft snapshots precede the first upgrade.
    early = [move for move in planned if move["action"] == "take_snapshot" or not run.plan["complete"]]
    if early:
        return [*tls_moves, *early, _move(run, "plan_again")]
    return tls_moves + planned


def planned_moves(run: Run) -> list[Turn]:
    """Returns the plan's actions: first those for several members at once, then those for one member at a time."""
    plan = run.plan
    actions = []
    if plan["bootstrap"]:
        actions.append("bootstrap")
    if plan["start"]:
        actions.append("start_existing")
    if plan["restore"]:
        if run.operation.uses_survivor:
            actions.append("save_survivor")
        actions.append("restore")
        if run.replay_to_repeat:
            actions.append("replay_again")
        actions += ["activate_restore", "start_all", "verify_restore"]
    return [*(_move(run, action) for action in actions), *_rolling_moves(run)]


def _rolling_moves(run: Run) -> t.Iterator[Turn]:
    """Yields the plan's actions on single members, each after its preparations, such as a stop before a removal."""
    sequence = run.plan["sequence"]
    healthy = [member["id"] for member in run.plan["members"] if member["healthy"]]
    is_foreign = rebuilds_foreign(run)
    if is_foreign:
        for name in joining_members(run):
            yield _move(run, "fence", name)
    for index, move in enumerate(sequence):
        # Another tool's member keeps its data until the join replaces it.
        if move["action"] == "wipe" and is_foreign:
            continue
        if move["action"] == "remove" and move["member"]["id"] in healthy and has_clients(run):
            # Clients stop using a running member before it is removed, which would fail their open requests.
            yield {**_move(run, "update_clients"), "endpoints": endpoints_after(run, sequence[: index + 1])}
        if run.excluded:
            yield _move(run, "renew_leases")
        if move["action"] == "remove" and can_stop_first(run, run.plan["members"], move["member"]):
            yield _member_move(run, "stop", move["member"])
        yield _member_move(run, move["action"], move["member"])
        if move["action"] == "start" and not _is_promoted_in(sequence[index:], move["member"]):
            # A learner is awaited by its promotion. A member that was added as a voting member has none.
            yield _member_move(run, "await_voter", move["member"])


def _is_promoted_in(sequence: t.Sequence[MoveData], member: MemberIdentity) -> bool:
    return any(move["action"] == "promote" and move["member"]["name"] == member["name"] for move in sequence)


def _move(run: Run, action: str, name: str = "") -> Turn:
    """Returns an action as an item of the role's task loop. `name` is its member, if it concerns only one."""
    task_file = run.operation.restart_action if action == "restart" else _TASK_FILES.get(action, action)
    return {
        "action": action,
        "file": task_file,
        "name": name,
        "host": run.host_of.get(name, ""),
        "label": f"{action} {name}".strip(),
    }


def _member_move(run: Run, action: str, member: MemberIdentity) -> Turn:
    """Returns the loop item for an action on one member, with the member's ID, peer URLs and other planned changes."""
    plan = run.plan
    name = member["name"] or ""
    updated = [move["member"]["id"] for move in plan["sequence"] if move["action"] == "update_peer_urls"]
    turn: Turn = {
        **_move(run, action, name),
        "label": f"{action} {name or ' '.join(member['peer_urls'])}".strip(),
        "id": member["id"],
        "peer_urls": member["peer_urls"],
        "has_new_peer_urls": member["id"] in updated,
        "is_restarted": name in (*plan["restart"], *plan["start"]),
    }
    snapshot = find_named(plan["snapshots"], name)
    if snapshot:
        turn["snapshot"] = snapshot
    return turn


def is_last_membership_change(run: Run) -> bool:
    """Returns whether the current removal leaves the voting members with which the plan ends."""
    changes = [move for move in run.plan["plan"] if move["action"] in ("remove", "promote", "add_voter")]
    return all(move["action"] == "remove" and move["member"]["id"] == run.move["id"] for move in changes[-1:])
