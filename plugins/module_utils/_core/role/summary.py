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
from .endpoints import voter_endpoints
from .group import query_host
from .outcomes import CHANGE, NEXT_STEP, notes, preview_notes
from .state import Data, Run


def known_state(run: Run) -> Data | None:
    """The last result that describes the cluster, if no change has followed it."""
    entry_point = run.entry_point
    if entry_point in ("main", "adopt", "replace", "restore", "migrate_tls") and run.maybe_plan:
        history = run.of(query_host(run)).history
        return (history or {}).get("status") if run.plan["plan"] else run.plan
    if entry_point == "restart" and run.plan["restart"]:
        return run.of(run.host_of[run.plan["restart"][-1]]).restart
    if entry_point == "remove":
        return run.removal
    return run.verified if entry_point == "upgrade" else None


def _to_back_up(run: Run) -> t.Iterator[str]:
    options, desired = run.options, run.desired
    if desired["private_ca"]:
        host = f" on {desired['ca_host']}" if desired["ca_is_remote"] else ""
        yield from [f"The CA keys: {options['ca_dir']}{host}"] if options.get("ca_dir") else ()
    if run.entry_point == "adopt" and run.saved and run.saved["files"]:
        yield f"The variables: {', '.join(run.saved['files'])}"
    if run.entry_point == "backup":
        yield f"The snapshots: {options['backup_dir']}"
    elif options.get("backup_schedule"):
        yield f"The snapshots: {options['backup_host_dir']} on the hosts"
    else:
        yield "The data: run quorum.etcd.backup, or schedule backups."


def summary(run: Run, state: Data) -> Data:
    """`state` describes the cluster at the end. Check mode and other previews have only next steps."""
    if run.desired["read_only"]:
        return {NEXT_STEP: preview_notes(run)}
    own = list(notes(run))
    return {
        "name": run.options.get("name", ""),
        "playbook": run.operation.playbook,
        CHANGE: [*changes(run), *(text for kind, text in own if kind == CHANGE)],
        "quorum": state.get("quorum"),
        "unhealthy": [member["name"] or member["id"] for member in state.get("members", ()) if not member["healthy"]],
        "endpoints": voter_endpoints(run, state.get("members", ())),
        "back_up": list(_to_back_up(run)),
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
