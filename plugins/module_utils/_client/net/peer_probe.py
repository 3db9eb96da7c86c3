# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Probes a peer URL before it is used.

etcd accepts an unreachable peer URL, and the cluster appears healthy until the next failure.
"""

from __future__ import annotations

import json
import time
import typing as t

from ..._core.state.model import (
    BAD_CERTIFICATE,
    CLIENT_PORT,
    OTHER_CLUSTER,
    OTHER_SCHEME,
    OTHER_SERVER,
    PEER_PORT,
    UNIDENTIFIED,
    Member,
    Probe,
    hex_id,
)
from ..gateway.http1 import HttpConnection, NotHttp, Response
from .addresses import Address, InvalidEndpoint, parse_endpoint
from .tcp import TIMED_OUT, describe_connect_error, error_text, open_tcp, seconds_until

if t.TYPE_CHECKING:
    import socket

    from ..endpoint import Connection

_CLUSTER_ID = "x-etcd-cluster-id"
_MAX_LIST_BYTES = 1024 * 1024


class _Unreachable(Exception):
    """The error for a peer URL that other members could not use. `listener` says what responds there instead."""

    def __init__(self, reason: str, listener: str = "", cluster_id: str = "") -> None:
        super().__init__(reason)
        self.listener = listener
        self.cluster_id = cluster_id


class _Unverified(Exception):
    """The error for a peer URL that accepts connections, but could not be verified further."""


def probe_peer_url(
    url: str, connection: Connection, expected_cluster_id: int | None = None, timeout: float = 3.0
) -> Probe:
    """Connects to a peer URL, with TLS for https, and checks its cluster ID within `timeout` seconds.

    The URL counts as reachable unless a check fails. A certificate from a CA outside `ca_cert` is accepted, because
    peers often have a separate CA, and so is a server that requires a peer certificate. `reason` then states what was
    not verified.

    The probe fails on a trusted certificate for another host, on a different cluster ID (etcd
    server/etcdserver/api/etcdhttp/peer.go sends it with the member list), and on a web server other than etcd.
    """
    deadline = time.monotonic() + timeout
    try:
        address = parse_endpoint(url)
        with _connect(address, deadline) as plain, _wrap_tls(plain, address, connection, deadline) as sock:
            _request_members(sock, address, expected_cluster_id, deadline)
    except InvalidEndpoint as error:
        return Probe(url, reachable=False, reason=str(error))
    except _Unreachable as error:
        return Probe(url, reachable=False, reason=str(error), listener=error.listener, cluster_id=error.cluster_id)
    except _Unverified as note:
        return Probe(url, reachable=True, reason=str(note), listener=UNIDENTIFIED)
    return Probe(url, reachable=True, listener=PEER_PORT)


def members_at_peer_url(url: str, connection: Connection, cluster_id: int, timeout: float) -> tuple[Member, ...] | None:
    """Returns the member list that is served at a peer URL, or None unless a member of this cluster responds there."""
    deadline = time.monotonic() + timeout
    try:
        address = parse_endpoint(url)
        with _connect(address, deadline) as plain, _wrap_tls(plain, address, connection, deadline) as sock:
            entries = json.loads(_request_members(sock, address, cluster_id, deadline).read(_MAX_LIST_BYTES))
        return tuple(
            Member(entry["id"], entry.get("name", ""), tuple(entry["peerURLs"]), tuple(entry.get("clientURLs", ())))
            for entry in entries
        )
    except (
        _Unreachable,
        _Unverified,
        InvalidEndpoint,
        NotHttp,
        OSError,
        ValueError,
        LookupError,
        TypeError,
        RecursionError,
    ):
        return None


def _connect(address: Address, deadline: float) -> socket.socket:
    try:
        return open_tcp(address.host, address.port, deadline)
    except OSError as error:
        raise _Unreachable(describe_connect_error(error, address.port)) from error


def _wrap_tls(sock: socket.socket, address: Address, connection: Connection, deadline: float) -> socket.socket:
    """Returns the socket, after a TLS handshake if the peer URL is https. Raises _Unreachable or _Unverified."""
    if not address.is_tls:
        return sock
    from . import tls  # pylint: disable=import-outside-toplevel

    try:
        sock.settimeout(seconds_until(deadline))
        return tls.handshake(sock, address, tls.client_context(connection))
    except tls.TlsSettingsError as error:
        raise _Unverified(f"the TLS options cannot be used, so its certificate was not checked: {error}") from error
    except TIMED_OUT as error:
        raise _Unreachable("connected, but the TLS handshake timed out", UNIDENTIFIED) from error
    except OSError as error:
        if tls.is_unknown_ca(error):
            raise _Unverified(
                "the client CA does not trust its certificate, as is normal with a separate peer CA: "
                f"{error_text(error)}"
            ) from error
        if tls.is_alert(error):
            raise _Unverified(f"it uses TLS and requires a peer certificate: {error_text(error)}") from error
        if tls.is_connection_closed(error):
            reason = f"it closed the connection during the TLS handshake ({error_text(error)})"
            raise _Unreachable(reason, UNIDENTIFIED) from error
        reason, _next_step = tls.explain(error, connection)
        if tls.is_plaintext(error):
            raise _Unreachable(reason, OTHER_SCHEME) from error
        if tls.is_bad_certificate(error):
            raise _Unreachable(reason, BAD_CERTIFICATE) from error
        raise _Unreachable(reason, UNIDENTIFIED) from error


def _request_members(sock: socket.socket, address: Address, expected_id: int | None, deadline: float) -> Response:
    """Requests /members from a peer port, and returns the response with its body unread.

    Raises _Unreachable or _Unverified unless an etcd peer responds with the expected cluster ID. None accepts any ID.
    """
    http = HttpConnection(sock, address.host_and_port, deadline)
    try:
        response = http.exchange("GET", "/members", {"Accept": "application/json"})
    except NotHttp as error:
        raise _Unreachable(f"it does not respond as an etcd peer: {error}", OTHER_SERVER) from error
    except OSError as error:
        raise _no_response_error(address, error) from error
    actual_id = response.headers.get(_CLUSTER_ID)
    if actual_id is None:
        reason = f"it responds with HTTP {response.status} {response.reason:.100}, not as an etcd peer"
        if _serves_etcd_version(http, response):
            raise _Unreachable(f"{reason}: it is a client port", CLIENT_PORT)
        raise _Unreachable(reason, OTHER_SERVER)
    if expected_id is not None and actual_id.lower() != hex_id(expected_id):
        reason = f"it belongs to a member of another cluster: cluster ID {actual_id:.16}, not {hex_id(expected_id)}"
        raise _Unreachable(reason, OTHER_CLUSTER, actual_id[:16])
    return response


def _serves_etcd_version(http: HttpConnection, previous: Response) -> bool:
    """Returns whether the server answers /version like etcd. First drains `previous`, to reuse the connection."""
    try:
        previous.read(_MAX_LIST_BYTES)
        return http.is_open and b'"etcdserver"' in http.exchange("GET", "/version", {}).read(_MAX_LIST_BYTES)
    except (NotHttp, OSError):
        return False


def _no_response_error(address: Address, error: OSError) -> Exception:
    """Returns the exception for a peer URL that accepted the connection, but sent no HTTP response."""
    from . import tls  # pylint: disable=import-outside-toplevel

    if not address.is_tls and tls.is_tls_port(address):
        return _Unreachable("this port uses TLS, but the URL scheme is http", OTHER_SCHEME)
    return _Unverified(f"it accepts connections, but did not report its cluster ID ({error_text(error)})")
