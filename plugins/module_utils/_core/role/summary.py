# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The summary with which a playbook ends, as data and as text."""

from __future__ import annotations

import typing as t

from ..output.lines import labeled
from ..state.quorum import Quorum
from .changes import changes
from .context import Context, Data
from .endpoints import voter_endpoints
from .outcomes import CHANGE, NEXT_STEP, notes, preview_notes


def _known_state(context: Context) -> Data:
    """The last result that describes the cluster, if no change has followed it."""
    entry_point, plan = context.entry_point, context.plan
    if entry_point in ("main", "adopt", "replace", "restore", "migrate_tls"):
        return t.cast(Data, context["status"]) if plan.get("plan") else plan
    if entry_point == "restart" and plan["restart"]:
        return context.results("restart")[context.host_of[plan["restart"][-1]]]
    if entry_point == "remove":
        return t.cast(Data, context["removal"])
    return plan if entry_point == "upgrade" else {}


def needs_final_state(context: Context) -> bool:
    return not (context.desired["read_only"] or _known_state(context).get("quorum"))


def _to_back_up(context: Context) -> t.Iterator[str]:
    options, desired = context.options, context.desired
    if desired["private_ca"]:
        host = f" on {desired['ca_host']}" if desired["ca_is_remote"] else ""
        yield from [f"The CA keys: {options['ca_dir']}{host}"] if options.get("ca_dir") else ()
    if context.entry_point == "adopt" and context["saved"].get("files"):
        yield f"The variables: {', '.join(context['saved']['files'])}"
    if context.entry_point == "backup":
        yield f"The snapshots: {options['backup_dir']}"
    elif options.get("backup_schedule"):
        yield f"The snapshots: {options['backup_host_dir']} on the hosts"
    else:
        yield "The data: run quorum.etcd.backup, or schedule backups."


def summary(context: Context) -> Data:
    """Check mode and other previews have only next steps."""
    if context.desired["read_only"]:
        return {NEXT_STEP: preview_notes(context)}
    state = context["final"] if needs_final_state(context) else _known_state(context)
    own = list(notes(context))
    return {
        "name": context.options.get("name", ""),
        "playbook": "deploy" if context.entry_point == "main" else context.entry_point,
        CHANGE: [*changes(context), *(text for kind, text in own if kind == CHANGE)],
        "quorum": state.get("quorum"),
        "unhealthy": [member["name"] or member["id"] for member in state.get("members", ()) if not member["healthy"]],
        "endpoints": voter_endpoints(context, state.get("members", ())),
        "back_up": list(_to_back_up(context)),
        NEXT_STEP: [text for kind, text in own if kind == NEXT_STEP],
    }


def summary_text(data: Data) -> str:
    if CHANGE not in data:
        return "\n".join(labeled({"Next": data[NEXT_STEP]}))
    quorum = data["quorum"]
    health = str(Quorum(quorum["voters"], quorum["healthy"])) if quorum else "Unknown. Run quorum.etcd.status."
    sections = {
        "Changes": data[CHANGE] or ["No member was changed."],
        "Health": [health, *([f"Unhealthy: {', '.join(data['unhealthy'])}"] if data["unhealthy"] else ())],
        "Endpoints": [",".join(data["endpoints"])] if data["endpoints"] else [],
        "Back up": data["back_up"] if data[CHANGE] else [],
        "Next": data[NEXT_STEP],
    }
    return "\n".join(labeled(sections))
