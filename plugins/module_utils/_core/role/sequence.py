# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The order in which the role runs its task files. Every host must get the same list."""

from __future__ import annotations

import typing as t

from .clients import has_clients
from .context import Context, Data, find_named
from .endpoints import endpoints_after
from .pending import rolling_renewals
from .rebuild import joining_members, rebuilds_foreign
from .removal import can_stop_first

_TASK_FILES = {"start": "join", "downgrade": "upgrade"}


def moves(context: Context) -> Data:
    """The files of tasks/moves to run. With `plan_again`, a new plan must be made between the two passes."""
    renewals = [_step(context, "renew_certificates", name) for name in rolling_renewals(context)]
    planned = [] if context.check_mode or context["certificates_only"] else _planned_moves(context)
    # Stopped members reveal the membership only once they run. All Raft snapshots precede the first upgrade.
    first = [move for move in planned if move["action"] == "take_snapshot" or not context.plan["complete"]]
    return {"first_pass": renewals + first, "plan_again": bool(first), "final_pass": planned}


def _planned_moves(context: Context) -> list[Data]:
    plan, parallel = context.plan, []
    if plan["bootstrap"]:
        parallel.append({**_step(context, "bootstrap"), "file": "start_all"})
    if plan["start"]:
        parallel.append(_start_existing(context))
    if plan["restore"]:
        before = ["save_survivor"] if context.entry_point == "recover" else []
        parallel += [_step(context, action) for action in (*before, "restore", "start_all", "verify_restore")]
    return parallel + list(_sequence(context))


def _sequence(context: Context) -> t.Iterator[Data]:
    """Clients stop using a running member before it is removed, which would fail their open requests."""
    sequence = context.plan["sequence"]
    healthy = [member["id"] for member in context.plan["members"] if member["healthy"]]
    is_foreign = rebuilds_foreign(context)
    yield from (_step(context, "fence", name) for name in joining_members(context) if is_foreign)
    for index, move in enumerate(sequence):
        # Another tool's member keeps its data until the join replaces it.
        if move["action"] == "wipe" and is_foreign:
            continue
        if move["action"] == "remove" and move["member"]["id"] in healthy and has_clients(context):
            yield {**_step(context, "update_clients"), "endpoints": endpoints_after(context, sequence[: index + 1])}
        yield _member_move(context, move["action"], move["member"])


def _task_file(context: Context, action: str) -> str:
    name = "reboot" if context.entry_point == "reboot" else _TASK_FILES.get(action, action)
    uses_packages = any(options["desired"]["packages"] for options in context.reachable_options)
    return "upgrade_packages" if name == "upgrade" and uses_packages else name


def _step(context: Context, action: str, name: str = "") -> Data:
    return {
        "action": action,
        "file": _task_file(context, action),
        "name": name,
        "host": context.host_of.get(name, ""),
        "label": f"{action} {name}".strip(),
    }


def _start_existing(context: Context) -> Data:
    plan = context.plan
    # A learner to promote, or a member with new peer URLs, is awaited by its later move.
    later = [move["member"]["name"] for move in plan["sequence"]]
    return {
        **_step(context, "start_existing"),
        "wait_for": [name for name in plan["start"] if name not in later],
        "registered_peer_urls": {member["name"]: member["peer_urls"] for member in plan["members"] if member["name"]},
    }


def _member_move(context: Context, action: str, member: Data) -> Data:
    plan, name = context.plan, member["name"] or ""
    updated = [move["member"]["id"] for move in plan["sequence"] if move["action"] == "update_peer_urls"]
    return {
        **_step(context, action, name),
        "label": f"{action} {name or ' '.join(member['peer_urls'])}".strip(),
        "id": member["id"],
        "peer_urls": member["peer_urls"],
        "version": find_named(context.hosts, name).get("release"),
        "has_new_peer_urls": member["id"] in updated,
        "is_restarted": name in (*plan["restart"], *plan["start"]),
        "stops_first": action == "remove" and can_stop_first(context, plan["members"], member),
        "snapshot": find_named(plan["snapshots"], name),
    }
