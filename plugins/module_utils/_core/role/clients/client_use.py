# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Whether the running processes of the clients use what was delivered to them."""

from __future__ import annotations

import typing as t

from ...config.client_config import GENERIC, KUBE_APISERVER, PATRONI
from ...records.clients import ClientState, ProcessData, TargetData
from ..run.state import Run
from .endpoints import served_now

# Each target with its result of the last inspection.
States = t.Sequence[t.Tuple[TargetData, ClientState]]
# Each target with one of its processes.
Found = t.List[t.Tuple[TargetData, ProcessData]]


def _select(states: States, is_affected: t.Callable[[ClientState, ProcessData], bool]) -> Found:
    """Of several clients on a host, a process belongs to the one of its type, or else to one whose files it has."""
    claims: dict[tuple[str, int], list[tuple[TargetData, ClientState, ProcessData]]] = {}
    for target, state in states:
        for process in state.get("processes", ()):
            claims.setdefault((target["host"], process["pid"]), []).append((target, state, process))
    found: Found = []
    for claim in claims.values():
        owners = [one for one in claim if one[2]["type"] != GENERIC] or claim
        if all(is_affected(state, process) for _target, state, process in owners):
            found += [(target, process) for target, _state, process in owners]
    return found


def _usable(run: Run, process: ProcessData) -> set[str]:
    """A connection shows that a generic client has learned an address, and the scheme if the member serves only one.

    Patroni also connects to the members that etcd lists, but after a failure it has only its original hosts.
    """
    urls = set(process["endpoints"])
    if process["type"] != GENERIC:
        return urls
    schemes = {url.partition("://")[0] for url in urls}
    for address in process["connected"]:
        served = served_now(run, [f"{scheme}://{address}" for scheme in schemes or ("http", "https")])
        urls |= served if len(served) == 1 else {f"{scheme}://{address}" for scheme in schemes}
    return urls


def without_endpoint(run: Run, states: States, urls: t.AbstractSet[str]) -> Found:
    """The processes that are not known to have one of these URLs."""
    return _select(states, lambda _state, process: not _usable(run, process) & urls)


def with_old_ca(states: States) -> Found:
    """Patroni reads its CAs for each new connection."""
    return _select(states, lambda _state, process: process["has_old_ca"] and process["type"] != PATRONI)


def outdated(run: Run, states: States) -> Found:
    """The processes that lack their installed files. One that may have read them again needs only one endpoint."""

    def is_outdated(state: ClientState, process: ProcessData) -> bool:
        installed = set(state["endpoints"])
        if process["type"] == KUBE_APISERVER and process["has_old_ca"]:
            return True
        if process["has_own_endpoints"] and process["endpoints"]:
            return set(process["endpoints"]) != installed
        return not _usable(run, process) & installed

    return _select([one for one in states if one[1].get("endpoints")], is_outdated)


def describe(found: Found) -> str:
    """The first process of each client."""
    first: dict[str, str] = {}
    for target, process in found:
        name = f"{process['unit'] or process['program']}, PID {process['pid']}"
        urls = ",".join(process["endpoints"]) or "unknown endpoints"
        first.setdefault(target["label"], f"{target['label']} ({name}, started with {urls})")
    return ", ".join(first.values())


def how_to_restart(found: Found) -> str:
    directories = sorted({target["dest"] for target, process in found if process["type"] == PATRONI})
    steps = [
        f"Patroni reads its endpoints only when it starts, with the directory {dest} as its argument. To keep "
        f"PostgreSQL running, run `patronictl -c {dest} pause --wait`, restart Patroni's service on each host (its "
        f"unit needs KillMode=process), and run `patronictl -c {dest} resume --wait`. If Patroni has already lost "
        "etcd, only restart it."
        for dest in directories
    ]
    others = dict.fromkeys(target["label"] for target, process in found if process["type"] != PATRONI)
    return " ".join([*steps, *([f"Restart {', '.join(others)}, one host at a time."] if others else [])])
