# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Maps the TLS options to the grpc package, which can neither skip verification nor use the system trust store."""

from __future__ import annotations

import os
import re
import ssl
import typing as t

from ..._formats.pki.pem import encode
from ..._formats.pki.tls_files import BUNDLE, CERTIFICATE, KEY
from .. import errors
from ..net import tls
from ..net.open_socket import open_connection
from ..net.tcp import TIMED_OUT, open_tcp, seconds_until
from ..rpcs import Rpc
from ..transport import call_error

if t.TYPE_CHECKING:
    from ..endpoint import Connection
    from ..net.addresses import Address

Options = t.Tuple[t.Tuple[str, str], ...]


def credentials(
    grpc: t.Any, rpc: Rpc, address: Address, connection: Connection, deadline: float
) -> tuple[t.Any, Options]:
    """Returns the TLS credentials and the additional options for a gRPC channel. Raises EtcdError `tls_error`."""
    try:
        tls.client_context(connection)
        key, certificate = _client_identity(connection)
        if not connection.validate_certs:
            pinned, name = _presented_certificate(rpc, address, connection, deadline)
            return grpc.ssl_channel_credentials(pinned, key, certificate), (("grpc.ssl_target_name_override", name),)
        return grpc.ssl_channel_credentials(_trusted_roots(connection), key, certificate), ()
    except tls.TlsSettingsError as error:
        raise call_error(
            errors.TLS_ERROR, rpc, address.url, str(error), sent=False, next_step=error.next_step
        ) from error


def _client_identity(connection: Connection) -> tuple[bytes | None, bytes | None]:
    """Returns the client's (key, certificate) in PEM, or (None, None) without a client certificate."""
    if connection.client_cert is None:
        return None, None
    certificate = tls.read_pem(connection.client_cert, "client_cert", CERTIFICATE)
    key = tls.read_pem(connection.client_key or connection.client_cert, "client_key", KEY)
    return encode(key).encode(), encode(certificate).encode()


def _trusted_roots(connection: Connection) -> bytes:
    """Returns the trusted CA certificates in PEM: those in `ca_cert`, or else the system's trust store."""
    if connection.ca_cert is not None:
        return encode(tls.read_pem(connection.ca_cert, "ca_cert", BUNDLE)).encode()
    roots = _system_roots()
    if not roots:
        raise tls.TlsSettingsError(
            "this system has no trust store",
            "Set ca_cert to the CA that signed the server's certificate.",
        )
    return roots


def _system_roots() -> bytes:
    """Returns the certificates that Python's ssl trusts by default: a file, or a directory of files named by hash."""
    paths = ssl.get_default_verify_paths()
    if paths.cafile:
        return tls.read_file(paths.cafile, "ca_cert")
    if not paths.capath:
        return b""
    hashed = sorted(name for name in os.listdir(paths.capath) if re.fullmatch(r"[0-9a-f]{8}\.\d+", name))
    return b"\n".join(tls.read_file(os.path.join(paths.capath, name), "ca_cert") for name in hashed)


def _presented_certificate(rpc: Rpc, address: Address, connection: Connection, deadline: float) -> tuple[bytes, str]:
    """Returns the server's current certificate and one of its names, for `validate_certs: false`.

    gRPC cannot skip verification, so this certificate is pinned for the connection.
    """
    with open_connection(rpc, address, connection, deadline) as sock:
        presented = t.cast(ssl.SSLSocket, sock).getpeercert(binary_form=True) or b""
    pem = ssl.DER_cert_to_PEM_cert(presented)
    return pem.encode(), _certificate_name(rpc, pem, address, connection, deadline)


def _certificate_name(rpc: Rpc, pem: str, address: Address, connection: Connection, deadline: float) -> str:
    """Returns a name for the server's certificate: its first SAN, its common name, or else the endpoint's host."""
    # Python exposes the names of verified certificates only, so the certificate is verified against itself.
    context = tls.client_context(connection)
    context.verify_mode = ssl.CERT_REQUIRED
    context.verify_flags |= tls.PARTIAL_CHAIN
    context.load_verify_locations(cadata=pem)
    try:
        with open_tcp(address.host, address.port, deadline) as sock:
            sock.settimeout(seconds_until(deadline))
            with tls.handshake(sock, address, context) as tls_sock:
                certificate = tls_sock.getpeercert() or {}
    except TIMED_OUT as error:
        raise call_error(
            errors.TIMEOUT, rpc, address.url, "connected, but the TLS handshake timed out", sent=False
        ) from error
    except OSError as error:
        reason = f"gRPC cannot use the server's certificate, even with validate_certs false: {error}"
        raise call_error(
            errors.TLS_ERROR,
            rpc,
            address.url,
            reason,
            sent=False,
            next_step="Use transport auto, or renew the certificate.",
        ) from error
    names = _subject_names(certificate)
    return names[0] if names else address.host


def _subject_names(certificate: t.Mapping[str, t.Any]) -> list[str]:
    """Returns the alternative names, followed by the common names, from the result of `SSLSocket.getpeercert`."""
    names = [str(value) for _kind, value in certificate.get("subjectAltName", ())]
    for attributes in certificate.get("subject", ()):
        names.extend(str(value) for attribute, value in attributes if attribute == "commonName")
    return names
