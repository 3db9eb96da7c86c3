# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""What a run has changed, for its summary."""

from __future__ import annotations

import hashlib
import json
import typing as t

from .context import Context, Data
from .pending import stages_certificates

_JOINED = ("bootstrap", "restore", "add_learner", "add_voter", "promote")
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
}
# The registered results that show a change on their own.
_RESULTS = {
    "ca_requests": "Created new private CAs.",
    "enabled": "Enabled authentication.",
    "client_results": "Updated the clients.",
    "scheduled": "Installed the scheduled backup.",
    "unscheduled": "Removed the scheduled backup.",
    "alarms": "Freed database space and disarmed the alarms.",
    "defrag": "Defragmented the databases above the threshold.",
    "cancelled": "Canceled the downgrade.",
}


def history(context: Context) -> Data:
    """The earlier history, and the moves and files that were just applied, as pairs of an action and a member."""
    moves = () if context["certificates_only"] else context.plan["plan"]
    applied = [[move["action"], move["member"]["name"] or move["member"]["id"]] for move in moves]
    for host in context["certificate_plan"].get("hosts", ()) if stages_certificates(context) else ():
        applied += [
            [action, host["name"]] for action, key in (("renew", "renews"), ("trust", "installs_ca")) if host[key]
        ]
    changes = context.results("change")
    applied += [["files", name] for name, host in context.host_of.items() if changes[host].get("changed_paths")]
    return {**context["history"], "applied": [*context["history"].get("applied", ()), *applied]}


def _digest(context: Context, name: str) -> str:
    return hashlib.sha256(json.dumps(context.results(name), sort_keys=True, default=str).encode()).hexdigest()


def reported(context: Context) -> dict[str, str]:
    """Identifies the results that a summary has covered. They remain defined if the play uses the role again."""
    return {name: _digest(context, name) for name in (*_RESULTS, "backup_run")}


def is_new(context: Context, name: str) -> bool:
    has_changed = any(result.get("changed") for result in context.results(name).values())
    return has_changed and context["history"].get("reported", {}).get(name) != _digest(context, name)


def changes(context: Context) -> t.Iterator[str]:
    names: dict[str, list[str]] = {}
    for action, name in _notable(context):
        names.setdefault(_WORDS[action], []).append(name)
    for words in dict.fromkeys(_WORDS.values()):
        version = f" to etcd {context.desired['version']}" if words in ("Upgraded", "Downgraded") else ""
        yield from [f"{words} {', '.join(sorted(set(names[words])))}{version}."] if words in names else ()
    yield from (text for name, text in _RESULTS.items() if is_new(context, name))


def _notable(context: Context) -> t.Iterator[tuple[str, str]]:
    """Omits what another change implies, such as the start and the files of a new member."""
    applied = context["history"].get("applied", ())
    joined = {name for action, name in applied if action in _JOINED}
    explained = {name for action, name in applied if action in ("upgrade", "downgrade", "renew", "trust")}
    implied = {"start": joined, "renew": joined, "trust": joined, "files": joined | explained}
    for action, name in applied:
        if action in _WORDS and name not in implied.get(action, ()):
            yield "reboot" if (context.entry_point, action) == ("reboot", "restart") else action, name
