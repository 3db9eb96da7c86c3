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
from .observation import MemberHost, Observation

TLS_STEP = Advice(
    in_order(
        "Check the TLS files on both hosts.", advise("{} installs those of the inventory.", terms.playbook("deploy"))
    ),
    foreign="Correct the TLS files with the tool that issued them.",
)


def unresolved_names(observation: Observation) -> t.Iterator[Finding]:
    """Yields one finding if hosts cannot resolve names that the members use, even while open connections still work."""
    failures = []
    for host in observation.hosts:
        for name, error in host.evidence["unresolved"].items():
            # A name that only the inventory has is drift.
            if _is_name_in_use(observation, name):
                failures.append((host.host, name, error))
    if not failures:
        return
    hosts = ", ".join(sorted({host for host, _name, _error in failures}))
    names = ", ".join(sorted({name for _host, name, _error in failures}))
    evidence = tuple(f"{host} looks up {name}: {error}" for host, name, error in failures)
    step = exits.UNRESOLVED.remedy + " The members reconnect by themselves."
    yield Finding(exits.UNRESOLVED.code, f"{hosts} cannot resolve {names}.", step, evidence=evidence)


def _is_name_in_use(observation: Observation, name: str) -> bool:
    """Returns whether a host name occurs in a member's peer or client URLs."""
    urls = [url for member in observation.members for url in member["peer_urls"]]
    for host in observation.hosts:
        urls += observation.peer_urls_of(host)
    for host in observation.hosts:
        urls += host.evidence["client_urls"]
    return any(urlsplit(url).hostname == name for url in urls)


def blocked_ports(observation: Observation, down: t.Container[str]) -> t.Iterator[Finding]:
    """Yields a finding for each peer URL on which a member listens, but that some host cannot reach.

    The members named in `down` are known to be unable to run, and are ignored.
    """
    hosts = [host for host in observation.hosts if host.name not in down]
    listening = [host for host in hosts if host.evidence["listening"]]
    for target in listening:
        for url in observation.peer_urls_of(target):
            # Each host has tested its own loopback address, which says nothing about a firewall.
            if are_loopback([url]):
                continue
            errors = _connection_errors(hosts, url)
            if errors:
                yield _blocked_port_finding(target, url, errors)


def _connection_errors(hosts: t.Sequence[MemberHost], url: str) -> dict[str, str]:
    """Returns the error of each host that resolves the URL's name, but cannot connect to the URL."""
    errors = {}
    for host in hosts:
        if urlsplit(url).hostname in host.evidence["unresolved"]:
            continue
        for port in host.evidence["ports"]:
            if port["url"] == url and port["unreachable"]:
                errors[host.host] = port["unreachable"]
    return errors


def _blocked_port_finding(target: MemberHost, url: str, errors_by_host: t.Mapping[str, str]) -> Finding:
    sources = ", ".join(errors_by_host)
    return Finding(
        "peer_unreachable",
        f"{sources} cannot reach port {urlsplit(url).port} of {target.host}, on which {target.name} listens.",
        f"Allow TCP connections from {sources} to {urlsplit(url).netloc}: check the firewalls of both "
        "sides, the routes, the listen address and any DNS record. The members reconnect by themselves.",
        target.name,
        tuple(f"{host} to {url}: {error}" for host, error in errors_by_host.items()),
    )


def failed_handshakes(observation: Observation, down: t.Container[str]) -> t.Iterator[Finding]:
    """Yields one finding if TLS handshakes to or from an unhealthy member fail. Ignores the members named in `down`."""
    hosts = [host for host in observation.hosts if host.name not in down]
    errors = []
    for source in hosts:
        failed_ports = [port for port in source.evidence["ports"] if port["tls_error"]]
        for port in failed_ports:
            targets = [host for host in hosts if port["url"] in observation.peer_urls_of(host)]
            for target in targets:
                # The `check` playbook verifies the handshakes of healthy members, with retries.
                if not (observation.is_healthy(source) and observation.is_healthy(target)):
                    errors.append(f"{source.host} to {port['url']}: {port['tls_error']}")
    if errors:
        yield Finding("tls_error", "TLS connections between members fail.", TLS_STEP, evidence=tuple(errors))
