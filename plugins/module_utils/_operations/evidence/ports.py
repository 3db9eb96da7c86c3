# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Tests the member's own addresses, and the connections to its peers."""

from __future__ import annotations

import contextlib
import time
import typing as t

from ..._client.net.addresses import Address, InvalidEndpoint, parse_endpoint
from ..._client.net.tcp import describe_connect_error, error_text, open_tcp, resolve
from ..._client.net.tls_handshake import NO_RESPONSE, probe_tls
from ..._client.parallel import in_parallel
from ..._core.records.evidence import Port
from ..._core.service.listen_addresses import ListenAddress, bind_ip
from ..host.local_address import is_local
from ..service.preflight_ports import listeners


def probe_peers(urls: t.Sequence[str], files: t.Mapping[str, str], seconds: float) -> list[Port]:
    """With the peer certificate in `files`, so that etcd logs no rejected connection."""

    def probe(url: str) -> Port:
        deadline = time.monotonic() + seconds
        port: Port = {"url": url, "unreachable": "", "tls_error": ""}
        try:
            address = parse_endpoint(url)
        except InvalidEndpoint:
            return port  # etcd also uses Unix sockets
        if address.is_tls and files:
            served = probe_tls(url, files["certificate"], files["key"], seconds, files["ca_cert"])
            if served.is_unreachable:
                return {**port, "unreachable": served.problem}
            # A member listens while it loads its data, and resets the waiting connections if it then exits.
            if served.problem == NO_RESPONSE or (served.problem and _has_stopped_listening(address, deadline)):
                return port
            return {**port, "tls_error": served.untrusted or served.problem}
        try:
            open_tcp(address.host, address.port, deadline).close()
        except OSError as error:
            return {**port, "unreachable": describe_connect_error(error, address.port)}
        return port

    found = in_parallel(urls, probe, seconds)
    return [found[url] for url in urls if url in found]


def _has_stopped_listening(address: Address, deadline: float) -> bool:
    try:
        open_tcp(address.host, address.port, deadline).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return False


def unresolved_names(urls: t.Iterable[str], seconds: float) -> dict[str, str]:
    def problem(name: str) -> str:
        try:
            resolve(name, 0, time.monotonic() + seconds)
        except OSError as error:
            return error_text(error)
        return ""

    names = sorted({address.host for address in _endpoints(urls)})
    return {name: error for name, error in sorted(in_parallel(names, problem, seconds).items()) if error}


def _endpoints(urls: t.Iterable[str]) -> t.Iterator[Address]:
    for url in urls:
        with contextlib.suppress(InvalidEndpoint):
            yield parse_endpoint(url)


def _addresses(urls: t.Iterable[str]) -> t.Iterator[ListenAddress]:
    return (ListenAddress(bind_ip(address.host) or "::", address.port) for address in _endpoints(urls))


def is_listening(urls: t.Iterable[str]) -> bool:
    """On one of these ports, at any address."""
    return any(any(listeners(one._replace(ip="::"))) for one in _addresses(urls))


def missing_addresses(urls: t.Iterable[str]) -> list[str]:
    missing = set()
    for address in _addresses(urls):
        with contextlib.suppress(OSError):
            if not (address.is_wildcard or is_local(address.ip)):
                missing.add(address.ip)
    return sorted(missing)
