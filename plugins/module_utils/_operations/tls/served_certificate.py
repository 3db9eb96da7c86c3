# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Proving that running members use a new certificate: that it is served where it has to be, and accepted by the
others.
"""

from __future__ import annotations

import contextlib
import functools
import time
import typing as t
from dataclasses import dataclass

from ..._client import errors
from ..._client.addresses import Address, InvalidEndpoint, parse_endpoint
from ..._client.errors import EtcdError
from ..._client.tls_handshake import Served, look_at
from ..._core.tls.certificate_problems import covers
from ..._core.tls.expiry import Expiring, days_left
from ..._core.tls.renewal import comparable
from ..._formats.pem import PemError
from ..._formats.tls_files import CERTIFICATE, contents
from ..._formats.x509 import Certificate, read_der
from ..cluster.waiting import Clock
from ..host.file_facts import issued, read_bytes
from ..host.local_address import is_local

_POLL_SECONDS = 0.2


@dataclass(frozen=True)
class Proof:
    """A certificate and its key (paths), and the addresses that have to serve it, or to accept it.

    With `ca_cert` (a path) that CA bundle has to trust what each of these addresses serves, under its name.
    `listen_urls` are those of the member on this host.
    """

    certificate: str
    key: str
    ca_cert: str = ""
    served_at: tuple[str, ...] = ()
    accepted_by: tuple[str, ...] = ()
    listen_urls: tuple[str, ...] = ()


def prove(
    proofs: t.Iterable[Proof], request_timeout: float, wait_timeout: float, clock: Clock = time
) -> tuple[Served, ...]:
    """What every address was seen to serve, once all is proven.

    A handshake that fails may have met the moment in which two files are replaced; so all of them together have
    `wait_timeout` seconds. Raises EtcdError with the first address that does not serve the certificate, or accept it,
    and InvalidEndpoint.
    """
    deadline = clock.monotonic() + wait_timeout
    return tuple(
        _until_proven(proof, url, certificate, request_timeout, deadline, clock)
        for proof in proofs
        for certificate in (_certificate(proof.certificate),)
        for url in dict.fromkeys((*proof.served_at, *proof.accepted_by))
    )


def _certificate(path: str) -> Certificate:
    try:
        return read_der(contents(read_bytes(path), CERTIFICATE)[0].content)
    except (OSError, PemError) as error:
        cause = f"it {error}" if isinstance(error, PemError) else error
        raise EtcdError(
            errors.TLS_ERROR, f"{path} cannot be used: {cause}", next_step="Give a certificate in PEM form."
        ) from error


def _until_proven(
    proof: Proof, url: str, certificate: Certificate, request_timeout: float, deadline: float, clock: Clock
) -> Served:
    fingerprint = certificate.fingerprint if url in proof.served_at else ""
    while True:
        served = _handshake(proof, url, certificate, request_timeout)
        problem = _problem(served, proof.certificate, fingerprint)
        if not problem:
            return served
        if clock.monotonic() >= deadline:
            raise EtcdError(errors.TLS_ERROR, problem, url, next_step=_NEXT_STEP)
        clock.sleep(_POLL_SECONDS)


def _handshake(proof: Proof, url: str, certificate: Certificate, timeout: float) -> Served:
    """etcd accepts a peer only from an address that its certificate names (client/pkg/transport/listener_tls.go).

    Towards another member the kernel chooses the source address, as it does for etcd. A member never connects to
    itself, so the kernel's choice must not fail that handshake: a local address that the certificate names is first
    contacted from that same address.
    """
    target = parse_endpoint(url, "https")
    if covers(certificate.names, comparable(target.host)):
        own_listener = functools.partial(_own_listener, target, proof.listen_urls)
        served = look_at(url, proof.certificate, proof.key, timeout, proof.ca_cert, own_listener=own_listener)
        if served.certificate is None or not served.problem:
            return served
    return look_at(url, proof.certificate, proof.key, timeout, proof.ca_cert)


def _own_listener(target: Address, listen_urls: t.Iterable[str], resolved: str) -> str:
    """Where this host listens for a URL whose host resolves to an address; empty if that belongs to another host.

    Debian maps a host's own name to 127.0.1.1, while other members resolve it to the address that etcd listens on.
    """
    if not is_local(resolved):
        return ""
    hosts = []
    for url in listen_urls:
        with contextlib.suppress(InvalidEndpoint):  # etcd also listens on Unix sockets
            listener = parse_endpoint(url)
            if listener.port == target.port and ":" not in listener.host:
                hosts.append(listener.host)
    is_alias = resolved.startswith("127.") and resolved != target.host
    return hosts[0] if is_alias and hosts and resolved not in hosts else resolved


def _problem(served: Served, path: str, fingerprint: str) -> str:
    if served.untrusted:
        return f"{served.url} serves a certificate that cannot be used: {served.untrusted}"
    if served.problem:
        return f"{served.url} does not accept {path}: {served.problem}"
    if fingerprint and served.certificate is not None and served.certificate.fingerprint != fingerprint:
        return (
            f"{served.url} serves another certificate than {path}: {served.certificate.fingerprint}, not {fingerprint}"
        )
    return ""


def expiring_at(
    name: str, url: str, within_days: float, now: float, client_cert: str, client_key: str, request_timeout: float
) -> list[Expiring]:
    """The certificate that a member serves at a URL, if it expires within so many days from `now`."""
    served = look_at(url, client_cert, client_key, request_timeout)
    if served.certificate is None:
        return []
    days = days_left(issued(served.certificate), now)
    return [Expiring(name, f"served at {url}", days)] if days < within_days else []


_NEXT_STEP = (
    "Look at the log of the etcd that listens there (journalctl --unit etcd), and at the files that its settings "
    "name; then run this again."
)
