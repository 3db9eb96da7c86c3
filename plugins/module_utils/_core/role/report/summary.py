# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The summary with which a playbook ends, as data and as text."""

from __future__ import annotations

import typing as t

from ...output.lines import labeled_lines
from ...records.cluster import Membership
from ...records.steps import SummaryData
from ...state.quorum import Quorum
from ...tls.ca_state import CA_PATHS
from ..clients.endpoints import voter_endpoints
from ..install.etcdctl import script_path
from ..run.group import query_host
from ..run.state import Run, label, unique
from ..tls.signing import keyless_state
from . import maintenance_summary
from .changes import applied_changes, change_sentences
from .outcomes import CHANGE, NEXT_STEP, preview_notes, summary_notes
from .uninstall_summary import affected_lines, leftover_lines

# Whether a path exists on the controller.
Exists = t.Callable[[str], bool]


def known_state(run: Run) -> Membership | None:
    """Returns the last task result that describes the cluster, or None if there is none since the last change."""
    operation = run.operation
    if operation.deploys and not operation.uses_survivor and run.maybe_plan:
        history = run.of(query_host(run)).history
        if not run.plan["plan"]:
            return run.plan
        if history:
            return history.get("status")
        return None
    if operation.selects_members and not operation.reboots and run.plan["restart"]:
        return run.of_member(run.plan["restart"][-1]).restart
    if operation.removes_member:
        return run.removal
    if operation.upgrades:
        return run.verified
    return None


def _has_ca_keys(run: Run, exists: Exists) -> bool:
    """Returns whether the CA directory is known to hold the keys of the cluster's private CAs."""
    if not (run.desired["private_ca"] and run.options.get("ca_dir")):
        return False
    if run.maybe_checked and keyless_state(run):
        return False
    # Only a run that issues certificates has read or created the CAs on another host.
    if run.desired["ca_is_remote"]:
        return bool(run.maybe_checked) and run.desired["manages_certificates"]
    return any(exists(f"{run.options['ca_dir']}/{name}.key") for name in CA_PATHS)


def _backup_reminders(run: Run, exists: Exists) -> t.Iterator[str]:
    """Yields what the user should back up: the CA keys, the variables that an adoption has saved, and the data."""
    options = run.options
    if _has_ca_keys(run, exists):
        host = ""
        if run.desired["ca_is_remote"]:
            host = f" on {run.desired['ca_host']}"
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


def _etcdctl_examples(run: Run) -> list[str]:
    """Returns an example command for each etcdctl wrapper script that the run has installed, with its hosts."""
    hosts_by_path: dict[str, list[str]] = {}
    for action, name in applied_changes(run):
        if action == "install_script":
            host_run = run.of_member(name)
            hosts_by_path.setdefault(script_path(host_run), []).append(host_run.host)
    # The command has the full path, because sudo may not search the script's directory.
    return [f"sudo {path} member list (on {', '.join(unique(hosts))})" for path, hosts in hosts_by_path.items()]


def summary(run: Run, state: Membership | None, exists: Exists) -> SummaryData:
    """Returns the data of a playbook's summary. Check mode and other previews have no changes or health in it.

    `state` describes the cluster at the end, if it is known. `exists` tests a path on the controller.
    """
    uninstall_sections: SummaryData = {}
    if run.operation.removes_cluster:
        uninstall_sections = {"remains": leftover_lines(run), "affected": affected_lines(run)}
    if run.desired["read_only"] and run.operation.maintains:
        return {"next_steps": list(maintenance_summary.planned_notes(run))}
    if run.desired["read_only"]:
        return {**uninstall_sections, "next_steps": preview_notes(run)}
    playbook_notes = list(summary_notes(run))
    if run.operation.maintains:
        playbook_notes[:0] = [(CHANGE, text) for text in maintenance_summary.changes(run)]
    members = state.get("members", []) if state else []
    quorum = state.get("quorum") if state else None
    backup_reminders = []
    if not (run.operation.removes_cluster or run.operation.copies_keys):
        backup_reminders = list(_backup_reminders(run, exists))
    return {
        "name": run.options.get("name", ""),
        "playbook": run.operation.playbook,
        "changes": [*change_sentences(run), *(text for kind, text in playbook_notes if kind == CHANGE)],
        "quorum": quorum,
        "unhealthy": [label(member) for member in members if not member["healthy"]],
        "endpoints": voter_endpoints(run, members),
        "etcdctl": _etcdctl_examples(run),
        "back_up": backup_reminders,
        **uninstall_sections,
        "next_steps": [text for kind, text in playbook_notes if kind == NEXT_STEP],
    }


def summary_text(data: SummaryData) -> str:
    """Returns a playbook's summary as labeled sections of text."""
    closing_sections = {
        "Remains": data.get("remains", []),
        "Affected": data.get("affected", []),
        "Next": data["next_steps"],
    }
    if "changes" not in data:
        # A preview, such as check mode.
        return "\n".join(labeled_lines(closing_sections))
    if "remains" in data:
        # After `uninstall`, there is no cluster to describe.
        removals = data["changes"] or ["The cluster is not installed."]
        return "\n".join(labeled_lines({"Changes": removals, **closing_sections}))
    quorum = data["quorum"]
    if quorum:
        health = [str(Quorum(quorum["voters"], quorum["healthy"], quorum["fault_tolerance"]))]
    else:
        health = ["Unknown. Run quorum.etcd.status."]
    if data["unhealthy"]:
        health.append(f"Unhealthy: {', '.join(data['unhealthy'])}")
    sections = {
        "Changes": data["changes"] or ["No member was changed."],
        "Health": health,
        "Endpoints": [",".join(data["endpoints"])] if data["endpoints"] else [],
        "etcdctl": data["etcdctl"],
        "Back up": data["back_up"] if data["changes"] else [],
        **closing_sections,
    }
    return "\n".join(labeled_lines(sections))
