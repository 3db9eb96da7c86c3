# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Problems between the hosts: unresolved names, blocked peer ports and failed handshakes."""

from __future__ import annotations

import typing as t
from urllib.parse import urlsplit

from ..refusals import terms
from ..refusals.advice import Advice, advise, in_order
from ..state.finding import Finding
from ..state.peer_urls import are_loopback
from . import exits
from .observation import Observation

TLS_STEP = Advice(
    in_order(
        "Check the TLS files on both hosts.", advise("{} installs those of the inventory.", terms.playbook("deploy"))
    ),
    foreign="Correct the TLS files with the tool that issued them.",
)


def unresolved_names(seen: Observation) -> t.Iterator[Finding]:
    """Open connections keep working. A name that only the inventory has is drift."""
    failed = ((one.host, *pair) for one in seen.hosts for pair in one.evidence["unresolved"].items())
    found = [(host, name, error) for host, name, error in failed if _is_in_use(seen, name)]
    if found:
        hosts, missing = (", ".join(sorted({one[column] for one in found})) for column in (0, 1))
        evidence = tuple(f"{host} looks up {name}: {error}" for host, name, error in found)
        step = exits.UNRESOLVED.remedy + " The members reconnect by themselves."
        yield Finding(exits.UNRESOLVED.code, f"{hosts} cannot resolve {missing}.", step, evidence=evidence)


def _is_in_use(seen: Observation, name: str) -> bool:
    lists = (*(one["peer_urls"] for one in seen.members), *map(seen.peer_urls_of, seen.hosts))
    clients = (one.evidence["client_urls"] for one in seen.hosts)
    return any(urlsplit(url).hostname == name for urls in (*lists, *clients) for url in urls)


def blocked_ports(seen: Observation, down: t.Container[str]) -> t.Iterator[Finding]:
    """One finding for each peer URL. The members in `down` are known to be unable to run."""
    hosts = [one for one in seen.hosts if one.name not in down]
    for target in (one for one in hosts if one.evidence["listening"]):
        for url in seen.peer_urls_of(target):
            # Each host has tested its own loopback address, which says nothing about a firewall.
            if are_loopback([url]):
                continue
            resolving = (one for one in hosts if urlsplit(url).hostname not in one.evidence["unresolved"])
            ports = ((one.host, port) for one in resolving for port in one.evidence["ports"] if port["url"] == url)
            errors = {host: port["unreachable"] for host, port in ports if port["unreachable"]}
            if errors:
                sources, number = ", ".join(errors), urlsplit(url).port
                yield Finding(
                    "peer_unreachable",
                    f"{sources} cannot reach port {number} of {target.host}, on which {target.name} listens.",
                    f"Allow TCP connections from {sources} to {urlsplit(url).netloc}: check the firewalls of both "
                    "sides, the routes, the listen address and any DNS record. The members reconnect by themselves.",
                    target.name,
                    tuple(f"{host} to {url}: {error}" for host, error in errors.items()),
                )


def failed_handshakes(seen: Observation, down: t.Container[str]) -> t.Iterator[Finding]:
    """Those that explain an unhealthy member. `check` verifies the healthy ones, with retries."""
    hosts = [one for one in seen.hosts if one.name not in down]
    errors = tuple(
        f"{source.host} to {port['url']}: {port['tls_error']}"
        for source in hosts
        for port in source.evidence["ports"]
        for target in hosts
        if port["tls_error"] and port["url"] in seen.peer_urls_of(target)
        if not (seen.is_healthy(source) and seen.is_healthy(target))
    )
    if errors:
        yield Finding("tls_error", "TLS connections between members fail.", TLS_STEP, evidence=errors)
