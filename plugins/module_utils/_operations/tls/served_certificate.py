# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies that running members serve and accept a new certificate."""

from __future__ import annotations

import contextlib
import functools
import time
import typing as t
from dataclasses import dataclass

from ..._client import errors
from ..._client.errors import EtcdError
from ..._client.net.addresses import Address, InvalidEndpoint, parse_endpoint
from ..._client.net.tls_handshake import HandshakeResult, probe_tls
from ..._core.tls.certificate_problems import covers
from ..._core.tls.expiry import ExpiringCertificate, days_left
from ..._core.tls.renewal import normalize_name
from ..._formats.bounded import read_bytes
from ..._formats.pki.pem import PemError
from ..._formats.pki.tls_files import CERTIFICATE, required_blocks
from ..._formats.pki.x509 import Certificate, read_der
from ..host.file_facts import to_issued
from ..host.local_address import is_local

_POLL_SECONDS = 0.2


@dataclass(frozen=True)
class CertificateCheck:
    """The paths of a certificate and its key, and the URLs that must serve or accept it.

    If `ca_cert` is set, the certificate served at each URL must be valid for its host name under that CA bundle.
    `listen_urls` belong to the member on this host.
    """

    certificate: str
    key: str
    ca_cert: str = ""
    served_at: t.Sequence[str] = ()
    accepted_by: t.Sequence[str] = ()
    listen_urls: t.Sequence[str] = ()


def verify_certificates(checks: t.Iterable[CertificateCheck], request_timeout: float, wait_timeout: float) -> None:
    """Verifies that each certificate is served or accepted at its URLs.

    A handshake can fail while a certificate and key are being replaced, so failures are retried for `wait_timeout`
    seconds in total. Raises InvalidEndpoint, or EtcdError for the first URL that does not serve or accept the
    certificate.
    """
    deadline = time.monotonic() + wait_timeout
    for check in checks:
        certificate = _read_leaf(check.certificate)
        for url in dict.fromkeys((*check.served_at, *check.accepted_by)):
            _wait_until_verified(check, url, certificate, request_timeout, deadline)


def _read_leaf(path: str) -> Certificate:
    """Returns the first certificate in a PEM file. Raises EtcdError."""
    try:
        return read_der(required_blocks(read_bytes(path), CERTIFICATE)[0].content)
    except (OSError, PemError) as error:
        cause = f"it {error}" if isinstance(error, PemError) else error
        raise EtcdError(
            errors.TLS_ERROR, f"{path} cannot be used: {cause}", next_step="Provide a certificate in PEM format."
        ) from error


def _wait_until_verified(
    check: CertificateCheck, url: str, certificate: Certificate, request_timeout: float, deadline: float
) -> None:
    """Repeats a handshake until the URL accepts the certificate, and serves it if `check` requires that.

    Raises EtcdError at the deadline.
    """
    fingerprint = certificate.fingerprint if url in check.served_at else ""
    while True:
        served = _handshake(check, url, certificate, request_timeout)
        problem = _handshake_problem(served, check.certificate, fingerprint)
        if not problem:
            return
        if time.monotonic() >= deadline:
            raise EtcdError(errors.TLS_ERROR, problem, url, next_step=_NEXT_STEP)
        time.sleep(_POLL_SECONDS)


def _handshake(check: CertificateCheck, url: str, certificate: Certificate, timeout: float) -> HandshakeResult:
    """Makes a TLS handshake with a URL, presenting the certificate as a client, and returns the result.

    etcd accepts a peer only from an address that its certificate names (client/pkg/transport/listener_tls.go).

    Towards another member the kernel chooses the source address, as it does for etcd. A member never connects to
    itself, so the kernel's choice must not fail that handshake: a local address that the certificate names is first
    contacted from that same address.
    """
    target = parse_endpoint(url, "https")
    if covers(certificate.names, normalize_name(target.host)):
        own_listener = functools.partial(_own_listener, target, check.listen_urls)
        served = probe_tls(url, check.certificate, check.key, timeout, check.ca_cert, own_listener=own_listener)
        if served.certificate is None or not served.problem:
            return served
    return probe_tls(url, check.certificate, check.key, timeout, check.ca_cert)


def _own_listener(target: Address, listen_urls: t.Iterable[str], resolved: str) -> str:
    """Returns the address at which the local etcd serves `target`; empty if `target` is on another host.

    `resolved` is the IP address to which the target's host name resolves here.
    """
    if not is_local(resolved):
        return ""
    hosts = []
    for url in listen_urls:
        with contextlib.suppress(InvalidEndpoint):  # etcd also listens on Unix sockets
            listener = parse_endpoint(url)
            if listener.port == target.port and ":" not in listener.host:
                hosts.append(listener.host)
    # Debian maps a host's own name to 127.0.1.1, while other members resolve it to the address that etcd listens on.
    is_alias = resolved.startswith("127.") and resolved != target.host
    if is_alias and hosts and resolved not in hosts:
        return hosts[0]
    return resolved


def _handshake_problem(served: HandshakeResult, path: str, fingerprint: str) -> str:
    """Returns what was wrong with a handshake that presented the certificate at `path`; empty if nothing was.

    If `fingerprint` is set, the server's own certificate must have it.
    """
    if served.is_unreachable:
        return f"{served.url} cannot be reached: {served.problem}"
    if served.untrusted:
        return f"{served.url} serves a certificate that cannot be used: {served.untrusted}"
    if served.problem:
        return f"{served.url} does not accept {path}: {served.problem}"
    if fingerprint and served.certificate is not None and served.certificate.fingerprint != fingerprint:
        return (
            f"{served.url} serves a certificate other than {path}: {served.certificate.fingerprint}, not {fingerprint}"
        )
    return ""


def expiring_at(
    name: str, url: str, within_days: float, now: float, client_cert: str, client_key: str, request_timeout: float
) -> list[ExpiringCertificate]:
    """Returns the certificate that a member serves at a URL, if it expires within `within_days` of `now`."""
    served = probe_tls(url, client_cert, client_key, request_timeout)
    if served.certificate is None:
        return []
    days = days_left(to_issued(served.certificate), now)
    if days < within_days:
        return [ExpiringCertificate(name, f"served at {url}", days)]
    return []


_NEXT_STEP = "Check that member's log (journalctl --unit etcd) and its configured TLS files, then run this again."
