# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rules that tell whether running client processes use the endpoints and CAs that the role has installed for them."""

from __future__ import annotations

import typing as t

from ...config.client_config import GENERIC, KUBE_APISERVER, PATRONI
from ...records.clients import ClientState, ProcessData, TargetData
from ..run.state import Run
from .endpoints import served_now

# Each target with its result of the last inspection.
TargetStates = t.Sequence[t.Tuple[TargetData, ClientState]]
# Each target with one of its processes.
ClientProcesses = t.List[t.Tuple[TargetData, ProcessData]]


def _affected_processes(
    states: TargetStates, is_affected: t.Callable[[ClientState, ProcessData], bool]
) -> ClientProcesses:
    """Returns the client processes for which `is_affected` is true, each with its client.

    Several clients on a host may report the same process. It belongs to the client that recognizes its program. If no
    client does, it may use the files of any of them, and so is returned only if it is affected for all of them.
    """
    claims_by_process: dict[tuple[str, int], list[tuple[TargetData, ClientState, ProcessData]]] = {}
    for target, state in states:
        for process in state.get("processes", ()):
            claims_by_process.setdefault((target["host"], process["pid"]), []).append((target, state, process))
    affected: ClientProcesses = []
    for claims in claims_by_process.values():
        recognized = [(target, state, process) for target, state, process in claims if process["type"] != GENERIC]
        owners = recognized or claims
        if all(is_affected(state, process) for _target, state, process in owners):
            affected += [(target, process) for target, _state, process in owners]
    return affected


def _known_urls(run: Run, process: ProcessData) -> set[str]:
    """Returns the etcd URLs that a client process is known to have, from its configuration or its connections."""
    urls = set(process["endpoints"])
    if process["type"] != GENERIC:
        # Patroni also connects to the members that etcd lists, but after a failure it has only its original hosts.
        return urls
    schemes = {url.partition("://")[0] for url in urls}
    possible_schemes = schemes or ("http", "https")
    # A connection shows that the process has learned an address, and the scheme if the member serves only one.
    for address in process["connected"]:
        served = served_now(run, [f"{scheme}://{address}" for scheme in possible_schemes])
        if len(served) == 1:
            urls |= served
        else:
            urls |= {f"{scheme}://{address}" for scheme in schemes}
    return urls


def processes_without_endpoint(run: Run, states: TargetStates, urls: t.AbstractSet[str]) -> ClientProcesses:
    """Returns the client processes that are not known to have any of these URLs."""
    return _affected_processes(states, lambda _state, process: not _known_urls(run, process) & urls)


def processes_with_old_ca(states: TargetStates) -> ClientProcesses:
    """Returns the client processes that need a restart to load their new CA bundle."""
    # Patroni reads its CAs for each new connection.
    return _affected_processes(states, lambda _state, process: process["has_old_ca"] and process["type"] != PATRONI)


def outdated_processes(run: Run, states: TargetStates) -> ClientProcesses:
    """Returns the client processes that do not use their installed endpoints or CA bundle."""

    def is_outdated(state: ClientState, process: ProcessData) -> bool:
        installed = set(state["endpoints"])
        if process["type"] == KUBE_APISERVER and process["has_old_ca"]:
            return True
        if process["has_own_endpoints"] and process["endpoints"]:
            return set(process["endpoints"]) != installed
        # The process may have read its files again, so one installed endpoint is enough.
        return not _known_urls(run, process) & installed

    with_endpoints = [(target, state) for target, state in states if state.get("endpoints")]
    return _affected_processes(with_endpoints, is_outdated)


def describe_processes(processes: ClientProcesses) -> str:
    """Returns a comma-separated list of the clients, each with the name, PID and endpoints of its first process."""
    descriptions: dict[str, str] = {}
    for target, process in processes:
        name = f"{process['unit'] or process['program']}, PID {process['pid']}"
        urls = ",".join(process["endpoints"]) or "unknown endpoints"
        descriptions.setdefault(target["label"], f"{target['label']} ({name}, started with {urls})")
    return ", ".join(descriptions.values())


def how_to_restart(processes: ClientProcesses) -> str:
    """Returns instructions for restarting these client processes safely."""
    patroni_dirs = sorted({target["dest"] for target, process in processes if process["type"] == PATRONI})
    steps = [
        f"Patroni reads its endpoints only when it starts, with the directory {dest} as its argument. To keep "
        f"PostgreSQL running, run `patronictl -c {dest} pause --wait`, restart Patroni's service on each host (its "
        f"unit needs KillMode=process), and run `patronictl -c {dest} resume --wait`. If Patroni has already lost "
        "etcd, only restart it."
        for dest in patroni_dirs
    ]
    other_clients = dict.fromkeys(target["label"] for target, process in processes if process["type"] != PATRONI)
    if other_clients:
        steps.append(f"Restart {', '.join(other_clients)}, one host at a time.")
    return " ".join(steps)
