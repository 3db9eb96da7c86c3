# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The list of changes that a run has made, for the summary at the end of a playbook."""

from __future__ import annotations

import hashlib
import json
import typing as t

from ...records.cluster import OutcomeData
from ...records.steps import HistoryData
from ...service.jobs import KINDS
from ..install import jobs
from ..install.etcdctl import due_script, lacks_script
from ..run.pending import stages_certificates
from ..run.state import Run, label
from .differences import HISTORY

_JOINED = ("bootstrap", "restore", "add_learner", "add_voter", "promote")
# The actions that are mentioned only if nothing else has changed.
_MINOR = ("script", "history")
# The wording of each action, in the order of the summary.
_WORDS = {
    "bootstrap": "Bootstrapped",
    "restore": "Restored",
    "remove": "Removed",
    "wipe": "Wiped the data of",
    "add_voter": "Added",
    "promote": "Added",
    "start": "Started",
    "update_peer_urls": "Updated the peer URLs of",
    "take_snapshot": "Forced a Raft snapshot on",
    "restart": "Restarted",
    "reboot": "Rebooted",
    "upgrade": "Upgraded",
    "downgrade": "Downgraded",
    "renew": "Renewed the certificates of",
    "trust": "Updated the trusted CAs of",
    "files": "Updated the files of",
    "install_script": "Installed the etcdctl script on",
    "script": "Updated the etcdctl script on",
    "history": "Recorded the cluster's history on",
}
_JOB_WORDS = {jobs.INSTALL: "Installed", jobs.UPDATE: "Updated", jobs.START: "Restarted"}
# The registered results that show a change on their own.
_RESULTS: dict[str, t.Callable[[Run], OutcomeData | None]] = {
    "Created new private CAs.": lambda run: run.ca_created,
    "Enabled authentication.": lambda run: None if has_changed_password(run) else run.enabled,
    "Changed the root password.": lambda run: run.enabled if has_changed_password(run) else None,
    "Reset the root password.": lambda run: run.password_reset,
    "Updated the clients.": lambda run: run.client_results,
    "Canceled the downgrade.": lambda run: run.cancelled,
}


def has_changed_password(run: Run) -> bool:
    return bool(run.enabled and run.enabled.get("password_changed"))


def applied_changes(run: Run) -> list[list[str]]:
    """Returns the changes that the run has applied so far, as pairs of an action and a member name."""
    if run.history:
        return list(run.history["applied"])
    return []


def extended_history(run: Run) -> HistoryData:
    """Returns the run's log of changes, extended by the plan, certificates and files that were just applied."""
    entries = []
    if not run.certificates_only:
        entries = [[move["action"], label(move["member"])] for move in run.plan["plan"]]
    if stages_certificates(run):
        for host in run.certificate_plan["hosts"]:
            if host["renews"]:
                entries.append(["renew", host["name"]])
            if host["installs_ca"]:
                entries.append(["trust", host["name"]])
    for host_run in run.everywhere:
        if host_run.change and host_run.change["changed_paths"] and is_unreported_change(run, host_run.change):
            entries.append(["files", host_run.member_name])
        if any(difference["kind"] == HISTORY for difference in host_run.checked["differences"]):
            entries.append(["history", host_run.member_name])
        if due_script(host_run):
            action = "install_script" if lacks_script(host_run) else "script"
            entries.append([action, host_run.member_name])
    reported = run.history["reported"] if run.history else {}
    return {"applied": applied_changes(run) + entries, "reported": reported}


def history_after_summary(run: Run) -> HistoryData:
    """Returns the run's log of changes after a summary: emptied, with a digest of each task result that was reported.

    The results remain defined if the play uses the role again, and the digests keep them out of the next summary.
    """
    results = []
    for host in run.everywhere:
        results += [result_of(host) for result_of in _RESULTS.values()]
    results.append(run.maybe_backup_run)
    for host in run.everywhere:
        results += [host.change, host.scheduled, host.unscheduled, host.corrected]
    return {"applied": [], "reported": {_digest(result): True for result in results if result}}


def _digest(result: OutcomeData) -> str:
    return hashlib.sha256(json.dumps(result, sort_keys=True, default=str).encode()).hexdigest()


def is_unreported_change(run: Run, result: OutcomeData | None) -> bool:
    """Returns whether a task's result shows a change that no earlier summary has reported."""
    if not result or not result.get("changed"):
        return False
    return not run.history or _digest(result) not in run.history["reported"]


def change_sentences(run: Run) -> t.Iterator[str]:
    """Yields a sentence for each kind of change that the run has made to the members, the cluster or the timer jobs."""
    names_by_wording: dict[str, set[str]] = {}
    for action, name in _notable_changes(run):
        names_by_wording.setdefault(_WORDS[action], set()).add(name)
    for wording in dict.fromkeys(_WORDS.values()):
        if wording not in names_by_wording:
            continue
        sentence = f"{wording} {', '.join(sorted(names_by_wording[wording]))}"
        if wording in ("Upgraded", "Downgraded"):
            sentence += f" to etcd {run.desired['version']}"
        yield f"{sentence}."
    for sentence, result_of in _RESULTS.items():
        if any(is_unreported_change(run, result_of(host)) for host in run.everywhere):
            yield sentence
    yield from _job_lines(run)


def _job_lines(run: Run) -> t.Iterator[str]:
    """Yields a sentence for each change to a timer job. It names the hosts, unless they are the whole group."""
    hosts_by_text: dict[str, list[str]] = {}
    for host_run in run.everywhere:
        for text in _job_changes(run, host_run):
            hosts_by_text.setdefault(text, []).append(host_run.host)
    for text, hosts in hosts_by_text.items():
        if hosts == run.group:
            yield f"{text}."
        else:
            yield f"{text} on {', '.join(hosts)}."


def _job_changes(run: Run, host_run: Run) -> t.Iterator[str]:
    """Yields a phrase for each timer job that the run has installed, changed or removed on one host.

    `host_run` has the results of that host's tasks. Changes that an earlier summary has reported are left out.
    """
    installation = host_run.scheduled
    if installation and is_unreported_change(run, installation):
        for job_name, change in installation["changes"].items():
            yield f"{_JOB_WORDS[change]} the {KINDS[job_name].title}"

    correction = host_run.corrected
    if correction and is_unreported_change(run, correction):
        for job_name in correction["jobs"]:
            yield f"Corrected the timer of the {KINDS[job_name].title}"

    removal = host_run.unscheduled
    if removal and is_unreported_change(run, removal):
        for job_name in removal["jobs"]:
            yield f"Removed the {KINDS[job_name].title}"


def _notable_changes(run: Run) -> t.Iterator[tuple[str, str]]:
    """Yields the applied changes for the summary, as pairs of an action and a member name.

    Omits what another change implies, such as the start and the files of a new member.
    """
    recorded = applied_changes(run)
    joined = {name for action, name in recorded if action in _JOINED}
    explained = {name for action, name in recorded if action in ("upgrade", "downgrade", "renew", "trust")}
    implied = {"start": joined, "renew": joined, "trust": joined, "files": joined | explained, "install_script": joined}
    if any(action not in _MINOR for action, _name in recorded):
        implied.update({action: set(run.host_of) for action in _MINOR})
    for action, name in recorded:
        if action in _WORDS and name not in implied.get(action, ()):
            shown_action = run.operation.restart_action if action == "restart" else action
            yield shown_action, name
