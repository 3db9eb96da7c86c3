# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Connects to an endpoint and diagnoses connection failures."""

from __future__ import annotations

import time
import typing as t

from ..._core.refusals import terms
from .. import errors
from ..rpcs import Rpc
from ..transport import call_error
from .tcp import TIMED_OUT, describe_connect_error, error_text, is_firewalled, open_tcp, seconds_until

if t.TYPE_CHECKING:
    import socket

    from ..endpoint import Connection
    from .addresses import Address

_OPEN_PORTS = (
    "If the host is up, configure its firewall to accept TCP connections to etcd's client port (2379 by default) "
    "and, from the other members, to its peer port (2380)."
)
_PROBE_TIMEOUT = 1.0


def open_connection(
    rpc: Rpc, address: Address, connection: Connection, deadline: float, protocol: str = ""
) -> socket.socket:
    """Returns a connected socket, after the TLS handshake for https. Raises EtcdError with `sent` false.

    `protocol` is offered through ALPN. A server that does not support it uses HTTP/1.1.
    """
    try:
        sock = open_tcp(address.host, address.port, deadline)
    except OSError as error:
        raise connect_error(rpc, address, error) from error
    if not address.is_tls:
        return sock
    return _wrap_tls(rpc, sock, address, connection, deadline, protocol)


def connect_error(rpc: Rpc, address: Address, error: OSError) -> errors.EtcdError:
    """Returns the error for a failed connection attempt."""
    code = errors.TIMEOUT if isinstance(error, TIMED_OUT) else errors.CONNECTION_REFUSED
    next_step = _OPEN_PORTS if is_firewalled(error) else ""
    reason = describe_connect_error(error, address.port)
    return call_error(code, rpc, address.url, reason, sent=False, next_step=next_step)


def _wrap_tls(
    rpc: Rpc, sock: socket.socket, address: Address, connection: Connection, deadline: float, protocol: str
) -> socket.socket:
    """Performs the TLS handshake. On failure, closes the socket and raises an EtcdError with the likely cause."""
    from . import tls  # pylint: disable=import-outside-toplevel

    try:
        context = tls.client_context(connection)
        if protocol:
            # The server aborts the handshake if it supports none of the offered protocols.
            context.set_alpn_protocols([protocol, "http/1.1"])
        sock.settimeout(seconds_until(deadline))
        return tls.handshake(sock, address, context)
    except tls.TlsSettingsError as error:
        sock.close()
        raise call_error(
            errors.TLS_ERROR, rpc, address.url, str(error), sent=False, next_step=error.next_step
        ) from error
    except TIMED_OUT as error:
        sock.close()
        raise call_error(
            errors.TIMEOUT, rpc, address.url, "connected, but the TLS handshake timed out", sent=False
        ) from error
    except OSError as error:
        sock.close()
        is_plaintext = tls.is_connection_closed(error) and _speaks_http(address, deadline)
        if tls.is_connection_closed(error) and not is_plaintext and _is_server_down(address):
            raise _connection_closed_error(rpc, address, error, sent=False) from error
        reason, next_step = tls.explain_plaintext(error) if is_plaintext else tls.explain(error, connection)
        raise call_error(errors.TLS_ERROR, rpc, address.url, reason, sent=False, next_step=next_step) from error


def _speaks_http(address: Address, deadline: float) -> bool:
    """Returns whether the port serves plaintext HTTP.

    Used to diagnose a failed TLS handshake, because etcd's plaintext port just closes the connection.
    """
    try:
        with open_tcp(address.host, address.port, deadline) as sock:
            sock.settimeout(seconds_until(deadline))
            sock.sendall(b"GET /version HTTP/1.0\r\n\r\n")
            begins_as_http = sock.recv(5) == b"HTTP/"
            sock.settimeout(seconds_until(deadline))
            return begins_as_http and b"HTTPS" not in sock.recv(4096)
    except OSError:
        return False


def _is_server_down(address: Address) -> bool:
    """Returns whether a new connection ends before the server could have seen a client certificate.

    A server that exits, or a proxy without a backend, resets a connection just as a server that rejects the certificate
    can. A timeout is no evidence of either.
    """
    from . import tls  # pylint: disable=import-outside-toplevel

    try:
        with open_tcp(address.host, address.port, time.monotonic() + _PROBE_TIMEOUT) as sock:
            sock.sendall(tls.client_hello(address))
            return not sock.recv(1)
    except OSError as error:
        return isinstance(error, ConnectionError)


def _connection_closed_error(rpc: Rpc, address: Address, error: Exception, sent: bool) -> errors.EtcdError:
    reason = f"the server closed the connection without a response ({error_text(error)})"
    return call_error(errors.CONNECTION_REFUSED, rpc, address.url, reason, sent=sent)


def closed_without_response(rpc: Rpc, address: Address, connection: Connection, error: Exception) -> errors.EtcdError:
    """Returns the error for an established connection that the server closed without sending any data."""
    from . import tls  # pylint: disable=import-outside-toplevel

    if address.is_tls:
        if tls.is_connection_closed(error) and _is_server_down(address):
            return _connection_closed_error(rpc, address, error, sent=True)
        reason, next_step = tls.explain(error, connection)
        if connection.transport == "gateway" and tls.is_connection_closed(error):
            next_step += " If the port serves only gRPC, use transport auto."
        return call_error(errors.TLS_ERROR, rpc, address.url, reason, next_step=next_step)
    if tls.is_tls_port(address):
        return call_error(
            errors.TLS_ERROR, rpc, address.url, "this port uses TLS", sent=False, next_step=terms.USE_HTTPS
        )
    return _connection_closed_error(rpc, address, error, sent=True)
