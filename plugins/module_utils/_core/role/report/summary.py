# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary with which a playbook ends, as data and as text."""

from __future__ import annotations

import typing as t

from ...output.lines import labeled
from ...records.cluster import Membership
from ...records.steps import SummaryData
from ...state.quorum import Quorum
from ...tls.ca_state import CA_PATHS
from ..clients.endpoints import voter_endpoints
from ..install.etcdctl import script_path
from ..run.group import query_host
from ..run.state import Run, label, unique
from ..tls.signing import keyless
from .changes import applied, changes
from .outcomes import CHANGE, NEXT_STEP, notes, preview_notes
from .uninstall_summary import affected, remains

# Whether a path exists on the controller.
Exists = t.Callable[[str], bool]


def known_state(run: Run) -> Membership | None:
    """The last result that describes the cluster, if no change has followed it."""
    operation = run.operation
    if operation.deploys and not operation.uses_survivor and run.maybe_plan:
        history = run.of(query_host(run)).history
        return (history.get("status") if history else None) if run.plan["plan"] else run.plan
    if operation.selects_members and not operation.reboots and run.plan["restart"]:
        return run.of_member(run.plan["restart"][-1]).restart
    if operation.removes_member:
        return run.removal
    return run.verified if operation.upgrades else None


def _has_ca_keys(run: Run, exists: Exists) -> bool:
    if not (run.desired["private_ca"] and run.options.get("ca_dir")):
        return False
    if run.maybe_checked and keyless(run):
        return False
    # Only a run that issues certificates has read or created the CAs on another host.
    if run.desired["ca_is_remote"]:
        return bool(run.maybe_checked) and run.desired["manages_certificates"]
    return any(exists(f"{run.options['ca_dir']}/{name}.key") for name in CA_PATHS)


def _to_back_up(run: Run, exists: Exists) -> t.Iterator[str]:
    options = run.options
    if _has_ca_keys(run, exists):
        host = f" on {run.desired['ca_host']}" if run.desired["ca_is_remote"] else ""
        yield f"The CA keys: {options['ca_dir']}{host}"
    if run.operation.takes_over and run.saved and run.saved["files"]:
        yield f"The variables: {', '.join(run.saved['files'])}"
    if run.operation.only_backs_up:
        # The rehearsal of an existing backup does not create the directory.
        if exists(options["backup_dir"]):
            yield f"The snapshots: {options['backup_dir']}"
    elif options.get("backup_schedule"):
        yield f"The snapshots: {options['backup_host_dir']} on the hosts"
    else:
        yield "The data: run quorum.etcd.backup, or schedule backups."


def _etcdctl(run: Run) -> list[str]:
    """The command, once a script was installed. sudo may not search the script's directory."""
    installed = [run.of_member(name) for action, name in applied(run) if action == "install_script"]
    hosts = {path: [one.host for one in installed if script_path(one) == path] for path in map(script_path, installed)}
    return [f"sudo {path} member list (on {', '.join(unique(names))})" for path, names in hosts.items()]


def summary(run: Run, state: Membership | None, exists: Exists) -> SummaryData:
    """`state` describes the cluster at the end. Check mode and other previews have only next steps."""
    left: SummaryData = {"remains": remains(run), "affected": affected(run)} if run.operation.removes_cluster else {}
    if run.desired["read_only"]:
        return {**left, "next_steps": preview_notes(run)}
    own, members = list(notes(run)), state.get("members", []) if state else []
    return {
        "name": run.options.get("name", ""),
        "playbook": run.operation.playbook,
        "changes": [*changes(run), *(text for kind, text in own if kind == CHANGE)],
        "quorum": state.get("quorum") if state else None,
        "unhealthy": [label(member) for member in members if not member["healthy"]],
        "endpoints": voter_endpoints(run, members),
        "etcdctl": _etcdctl(run),
        "back_up": [] if left or run.operation.copies_keys else list(_to_back_up(run, exists)),
        **left,
        "next_steps": [text for kind, text in own if kind == NEXT_STEP],
    }


def summary_text(data: SummaryData) -> str:
    last = {"Remains": data.get("remains", []), "Affected": data.get("affected", []), "Next": data["next_steps"]}
    if "changes" not in data:
        return "\n".join(labeled(last))
    if "remains" in data:
        return "\n".join(labeled({"Changes": data["changes"] or ["The cluster is not installed."], **last}))
    quorum = data["quorum"]
    health = (
        str(Quorum(quorum["voters"], quorum["healthy"], quorum["fault_tolerance"]))
        if quorum
        else "Unknown. Run quorum.etcd.status."
    )
    sections = {
        "Changes": data["changes"] or ["No member was changed."],
        "Health": [health, *([f"Unhealthy: {', '.join(data['unhealthy'])}"] if data["unhealthy"] else ())],
        "Endpoints": [",".join(data["endpoints"])] if data["endpoints"] else [],
        "etcdctl": data["etcdctl"],
        "Back up": data["back_up"] if data["changes"] else [],
        **last,
    }
    return "\n".join(labeled(sections))
