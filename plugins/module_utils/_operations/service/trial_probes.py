# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connects to a temporary etcd in the ways that the role and the other members will connect to the real one."""

from __future__ import annotations

import contextlib
import dataclasses
import socket
import time
import typing as t

from ..._client.endpoint import Connection
from ..._client.errors import EtcdError
from ..._client.gateway.http1 import HttpConnection, NotHttp
from ..._client.net import tls
from ..._client.net.addresses import Address
from ..._client.open_endpoint import open_endpoint
from ..._core.service.listen_addresses import LOOPBACK
from ..._core.service.preflight import PreflightFailed, correction_step

if t.TYPE_CHECKING:
    from ..._core.service.trial_settings import TrialSettings

_CLIENT_STEP = "Correct etcd_cluster_client_cert, etcd_cluster_server_cert, their keys or etcd_cluster_ca_cert."
_SERVER_FILES = ("ETCD_CERT_FILE", "ETCD_KEY_FILE", "ETCD_TRUSTED_CA_FILE")
_PEER_FILES = ("ETCD_PEER_CERT_FILE", "ETCD_PEER_KEY_FILE", "ETCD_PEER_TRUSTED_CA_FILE")
_REQUEST_SECONDS = 10.0
_LEASE_SECONDS = 60


def probe(trial: TrialSettings, client_cert: str | None, client_key: str | None) -> None:
    """Verifies that a temporary etcd accepts client and peer TLS handshakes, and a write. Raises PreflightFailed."""
    setting = trial.environment.get
    client = Connection(
        ca_cert=setting("ETCD_TRUSTED_CA_FILE"),
        client_cert=client_cert or setting("ETCD_CERT_FILE"),
        client_key=client_key or setting("ETCD_KEY_FILE"),
        validate_certs=False,
        request_timeout=_REQUEST_SECONDS,
    )
    client_ports = trial.ports("ETCD_LISTEN_CLIENT_URLS")
    peer_ports = trial.ports("ETCD_LISTEN_PEER_URLS")
    if not client_ports:
        raise PreflightFailed("it serves no clients over TCP", correction_step(["ETCD_LISTEN_CLIENT_URLS"]))
    if "https" in client_ports:
        _check_handshake("client", client_ports["https"], client, _CLIENT_STEP)
    if "https" in peer_ports:
        _check_handshake(
            "peer", peer_ports["https"], _connection_with_files(trial, _PEER_FILES), correction_step(_PEER_FILES)
        )
    advertised_schemes = client_ports.keys() & trial.ports("ETCD_ADVERTISE_CLIENT_URLS").keys()
    for scheme in sorted(advertised_schemes or client_ports):
        try:
            url = f"{scheme}://{LOOPBACK}:{client_ports[scheme]}"
            with contextlib.closing(open_endpoint(url, client)) as endpoint:
                # The role's own kind of write. It goes through Raft and is subject to the quota.
                endpoint.lease_grant(time.monotonic_ns(), _LEASE_SECONDS)
        except EtcdError as error:
            next_step = _CLIENT_STEP if scheme == "https" else correction_step([])
            raise PreflightFailed(f"a write failed: {error.message}", next_step) from error


def suspect_tls_files(trial: TrialSettings) -> tuple[str, ...]:
    """Returns the ETCD_*_FILE variables that may have caused a TLS error at startup, since etcd names no file."""
    for names in (_PEER_FILES, _SERVER_FILES):
        try:
            tls.client_context(_connection_with_files(trial, names))
        except tls.TlsSettingsError:
            return names
    return (*_SERVER_FILES, *_PEER_FILES)


def _connection_with_files(trial: TrialSettings, names: tuple[str, str, str]) -> Connection:
    """Returns connection settings with the certificate, key and CA file that the three named variables hold."""
    certificate, key, ca_cert = map(trial.environment.get, names)
    return Connection(ca_cert=ca_cert, client_cert=certificate, client_key=key)


def _check_handshake(kind: str, port: int, connection: Connection, next_step: str) -> None:
    """Makes a TLS request to a loopback port. Raises PreflightFailed, with `kind` and `next_step`, if that fails."""
    try:
        context = tls.client_context(dataclasses.replace(connection, validate_certs=bool(connection.ca_cert)))
        context.check_hostname = False
        plain = socket.create_connection((LOOPBACK, port), _REQUEST_SECONDS)
        with plain, tls.handshake(plain, Address("https", LOOPBACK, port), context) as secured:
            # With TLS 1.3 or a CRL, only a request shows whether the certificate was accepted.
            HttpConnection(secured, LOOPBACK, time.monotonic() + _REQUEST_SECONDS).exchange("GET", "/version", {})
    except (OSError, NotHttp, tls.TlsSettingsError) as error:
        raise PreflightFailed(f"the {kind} TLS handshake failed: {error}", next_step) from error
