# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Uses a TLS handshake to read the certificate that etcd serves and to test a client certificate."""

from __future__ import annotations

import ssl
import time
import typing as t
from dataclasses import dataclass

from ..._formats.pki.x509 import Certificate, InvalidCertificate, read_der
from ..endpoint import Connection
from ..grpc.http2 import CLIENT_PREFACE, is_server_preface
from . import tls
from .addresses import Address, parse_endpoint
from .tcp import TIMED_OUT, describe_connect_error, error_text, open_tcp, seconds_until

NO_RESPONSE = "it did not respond in time"
# Enough to recognize an HTTP/1 status line or an HTTP/2 SETTINGS frame.
_RESPONSE_START_BYTES = 5
_REQUEST = b"GET /version HTTP/1.0\r\n\r\n"


@dataclass(frozen=True)
class HandshakeResult:
    """The result of a TLS handshake with a URL.

    `certificate` is the server's, or None if the handshake failed. `untrusted` is why the server's certificate failed
    verification, and `problem` is any other failure, such as a rejected client certificate. Both are empty on success.
    """

    url: str
    certificate: Certificate | None = None
    problem: str = ""
    untrusted: str = ""
    # No TCP connection was made, so `problem` says nothing about the certificates.
    is_unreachable: bool = False


def probe_tls(
    url: str,
    client_cert: str,
    client_key: str,
    timeout: float,
    ca_cert: str = "",
    *,
    own_listener: t.Callable[[str], str] | None = None,
) -> HandshakeResult:
    """Connects to a client or peer URL with a client certificate and requests /version, within `timeout` seconds.

    The paths may be empty. Without `ca_cert` the server's certificate is not verified, because this host may not know
    its CA. `own_listener` is passed to open_tcp. Raises InvalidEndpoint.
    """
    address = parse_endpoint(url, "https")
    connection = Connection(
        endpoints=(url,),
        client_cert=client_cert or None,
        client_key=client_key or None,
        ca_cert=ca_cert or None,
        validate_certs=bool(ca_cert),
    )
    deadline = time.monotonic() + timeout
    http1_result = _try_handshake(url, address, connection, deadline, own_listener, http2=False)
    if http1_result.certificate is None or not http1_result.problem:
        return http1_result
    # A gRPC-only port closes connections that do not negotiate HTTP/2. Up to 3.5, the peer port closes those that do.
    http2_result = _try_handshake(url, address, connection, deadline, own_listener, http2=True)
    if http2_result.problem or http2_result.untrusted:
        return http1_result
    return http2_result


def _try_handshake(
    url: str,
    address: Address,
    connection: Connection,
    deadline: float,
    own_listener: t.Callable[[str], str] | None,
    http2: bool,
) -> HandshakeResult:
    """Performs one TLS handshake and one HTTP/1 or HTTP/2 exchange, and reports any failure in the result."""
    certificate = None
    try:
        context = tls.client_context(connection)
        if http2:
            context.set_alpn_protocols(["h2"])
        try:
            plain = open_tcp(address.host, address.port, deadline, own_listener)
        except OSError as error:
            return HandshakeResult(url, problem=describe_connect_error(error, address.port), is_unreachable=True)
        with plain:
            plain.settimeout(seconds_until(deadline))
            with tls.handshake(plain, address, context) as tls_sock:
                certificate = _server_certificate(tls_sock)
                # With TLS 1.3, a client learns that its certificate was rejected only on the first read.
                tls_sock.settimeout(seconds_until(deadline))
                if _server_responds(tls_sock, http2):
                    return HandshakeResult(url, certificate)
                return HandshakeResult(url, certificate, "it closed the connection without a response")
    except tls.TlsSettingsError as error:
        return HandshakeResult(url, certificate, str(error))
    except ssl.SSLCertVerificationError as error:
        return HandshakeResult(url, certificate, untrusted=tls.explain(error, connection)[0])
    except TIMED_OUT:
        return HandshakeResult(url, certificate, NO_RESPONSE)
    except InvalidCertificate as error:
        return HandshakeResult(url, certificate, str(error))
    except OSError as error:
        return HandshakeResult(url, certificate, error_text(error))


def _server_responds(tls_sock: ssl.SSLSocket, http2: bool) -> bool:
    """Sends an HTTP/2 preface or an HTTP/1 request, and returns whether the server responds in the same protocol."""
    if http2:
        tls_sock.sendall(CLIENT_PREFACE)
        return is_server_preface(tls_sock.recv(_RESPONSE_START_BYTES))
    tls_sock.sendall(_REQUEST)
    return tls_sock.recv(_RESPONSE_START_BYTES) == b"HTTP/"


def _server_certificate(tls_sock: ssl.SSLSocket) -> Certificate:
    return read_der(tls_sock.getpeercert(binary_form=True) or b"")
