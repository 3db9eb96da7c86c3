# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What a run has changed, for its summary."""

from __future__ import annotations

import hashlib
import json
import typing as t

from ...records.cluster import OutcomeData
from ...records.steps import HistoryData
from ...service.jobs import KINDS
from ...state.steps import COMPACT, DEFRAGMENT, DISARM_CORRUPT, DISARM_NOSPACE
from ..install import jobs
from ..install.etcdctl import due_script, lacks_script
from ..run.pending import stages_certificates
from ..run.state import Run, label
from .differences import HISTORY

_JOINED = ("bootstrap", "restore", "add_learner", "add_voter", "promote")
# Mentioned only if nothing else has changed.
_MINOR = ("script", "history")
# In the order of the summary.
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
    "Freed database space.": lambda run: _maintenance(run, COMPACT, DEFRAGMENT),
    "Disarmed the alarms.": lambda run: _maintenance(run, DISARM_NOSPACE, DISARM_CORRUPT),
    "Defragmented the databases above the threshold.": lambda run: run.defrag,
    "Canceled the downgrade.": lambda run: run.cancelled,
}


def has_changed_password(run: Run) -> bool:
    return bool(run.enabled and run.enabled.get("password_changed"))


def _maintenance(run: Run, *actions: str) -> OutcomeData | None:
    """Returns the result of etcd_alarm if it has taken one of these actions."""
    done = run.alarms.get("done", ()) if run.alarms else ()
    return run.alarms if any(action in done for action in actions) else None


def applied(run: Run) -> list[list[str]]:
    """The recorded changes, as pairs of an action and a member."""
    return list(run.history["applied"]) if run.history else []


def history(run: Run) -> HistoryData:
    """The earlier history, and the moves and files that were just applied."""
    moves = () if run.certificates_only else run.plan["plan"]
    found = [[move["action"], label(move["member"])] for move in moves]
    if stages_certificates(run):
        for host in run.certificate_plan["hosts"]:
            due = {"renew": host["renews"], "trust": host["installs_ca"]}
            found += [[action, host["name"]] for action in due if due[action]]
    for one in run.everywhere:
        if one.change and one.change["changed_paths"] and is_new(run, one.change):
            found.append(["files", one.member_name])
        if any(item["kind"] == HISTORY for item in one.checked["differences"]):
            found.append(["history", one.member_name])
        if due_script(one):
            found.append(["install_script" if lacks_script(one) else "script", one.member_name])
    return {"applied": applied(run) + found, "reported": run.history["reported"] if run.history else {}}


def reported(run: Run) -> HistoryData:
    """The history after a summary. The results that it has covered remain defined if the play uses the role again."""
    results = [read(one) for one in run.everywhere for read in _RESULTS.values()]
    results += [
        run.maybe_backup_run,
        *(own for one in run.everywhere for own in (one.change, one.scheduled, one.unscheduled, one.corrected)),
    ]
    return {"applied": [], "reported": {_digest(one): True for one in results if one}}


def _digest(result: OutcomeData) -> str:
    return hashlib.sha256(json.dumps(result, sort_keys=True, default=str).encode()).hexdigest()


def is_new(run: Run, result: OutcomeData | None) -> bool:
    """Whether it is the result of a change that no summary has covered."""
    return bool(result and result.get("changed") and not (run.history and _digest(result) in run.history["reported"]))


def changes(run: Run) -> t.Iterator[str]:
    names: dict[str, list[str]] = {}
    for action, name in _notable(run):
        names.setdefault(_WORDS[action], []).append(name)
    for words in dict.fromkeys(_WORDS.values()):
        version = f" to etcd {run.desired['version']}" if words in ("Upgraded", "Downgraded") else ""
        if words in names:
            yield f"{words} {', '.join(sorted(set(names[words])))}{version}."
    yield from (text for text, read in _RESULTS.items() if any(is_new(run, read(one)) for one in run.everywhere))
    yield from _job_lines(run)


def _job_lines(run: Run) -> t.Iterator[str]:
    """Names the hosts of a change, unless the whole group has had it."""
    hosts_by_text: dict[str, list[str]] = {}
    for own in run.everywhere:
        for text in _job_changes(run, own):
            hosts_by_text.setdefault(text, []).append(own.host)
    for text, hosts in hosts_by_text.items():
        yield f"{text}." if hosts == run.group else f"{text} on {', '.join(hosts)}."


def _job_changes(run: Run, own: Run) -> t.Iterator[str]:
    if own.scheduled and is_new(run, own.scheduled):
        for name, change in own.scheduled["changes"].items():
            yield f"{_JOB_WORDS[change]} the {KINDS[name].title}"
    for words, result in (("Corrected the timer of", own.corrected), ("Removed", own.unscheduled)):
        if result and is_new(run, result):
            yield from (f"{words} the {KINDS[name].title}" for name in result["jobs"])


def _notable(run: Run) -> t.Iterator[tuple[str, str]]:
    """Omits what another change implies, such as the start and the files of a new member."""
    recorded = applied(run)
    joined = {name for action, name in recorded if action in _JOINED}
    explained = {name for action, name in recorded if action in ("upgrade", "downgrade", "renew", "trust")}
    implied = {"start": joined, "renew": joined, "trust": joined, "files": joined | explained, "install_script": joined}
    if any(action not in _MINOR for action, _name in recorded):
        implied.update({action: set(run.host_of) for action in _MINOR})
    for action, name in recorded:
        if action in _WORDS and name not in implied.get(action, ()):
            yield run.operation.restart_action if action == "restart" else action, name
