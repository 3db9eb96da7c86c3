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
    """Connects to the peer URLs in parallel, and returns the connection or TLS error of each, if any.

    `files` has the member's peer `certificate`, `key` and `ca_cert`, so that etcd logs no rejected connection. Without
    them, only TCP is tested.
    """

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

    results = in_parallel(urls, probe, seconds)
    return [results[url] for url in urls if url in results]


def _has_stopped_listening(address: Address, deadline: float) -> bool:
    try:
        open_tcp(address.host, address.port, deadline).close()
    except OSError as error:
        return isinstance(error, ConnectionRefusedError)
    return False


def unresolved_names(urls: t.Iterable[str], seconds: float) -> dict[str, str]:
    """Returns the error for each host name in the URLs that does not resolve within `seconds`."""

    def problem(name: str) -> str:
        try:
            resolve(name, 0, time.monotonic() + seconds)
        except OSError as error:
            return error_text(error)
        return ""

    names = sorted({address.host for address in _parse_endpoints(urls)})
    return {name: error for name, error in sorted(in_parallel(names, problem, seconds).items()) if error}


def _parse_endpoints(urls: t.Iterable[str]) -> t.Iterator[Address]:
    """Yields the parsed form of each URL, and skips those that are not valid endpoints."""
    for url in urls:
        with contextlib.suppress(InvalidEndpoint):
            yield parse_endpoint(url)


def _listen_addresses(urls: t.Iterable[str]) -> t.Iterator[ListenAddress]:
    """Returns the IP address and port of each URL. A host name other than localhost counts as the wildcard address."""
    return (ListenAddress(bind_ip(address.host) or "::", address.port) for address in _parse_endpoints(urls))


def is_listening(urls: t.Iterable[str]) -> bool:
    """Returns whether a local socket listens on the port of one of the URLs, at any address."""
    return any(any(listeners(address._replace(ip="::"))) for address in _listen_addresses(urls))


def missing_addresses(urls: t.Iterable[str]) -> list[str]:
    """Returns the IP addresses in the URLs that are not assigned to this host."""
    missing = set()
    for address in _listen_addresses(urls):
        with contextlib.suppress(OSError):
            if not (address.is_wildcard or is_local(address.ip)):
                missing.add(address.ip)
    return sorted(missing)
