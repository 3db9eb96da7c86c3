# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""TLS towards etcd: what the options mean, and what its failures mean in words that lead on.

https never becomes plaintext, and a server is trusted through `ca_cert` alone when that is given, through the system's
trust store otherwise, and unproven only with `validate_certs: false`. An http endpoint is plaintext, whatever the
options.
"""

from __future__ import annotations

import socket
import ssl
import time
import typing as t

from .._formats import pem
from .._formats.tls_files import BUNDLE, CERTIFICATE, KEY, contents
from .._formats.x509 import NoCertificate, read_certificates
from .tls_loading import load_cas, load_identity

if t.TYPE_CHECKING:
    from .addresses import Address
    from .endpoint import Connection

# etcd trusts every certificate in a CA bundle, also one that another CA signed; OpenSSL does so with this flag
# (x509_vfy.h; Python has a name for it since 3.10).
PARTIAL_CHAIN = 0x80000


class TlsSettingsError(Exception):
    """The TLS options cannot be used; `next_step` says which to mend."""

    def __init__(self, why: str, next_step: str) -> None:
        super().__init__(why)
        self.next_step = next_step


def read_file(path: str, option: str) -> bytes:
    """The bytes of a PEM file. Raises TlsSettingsError that names the option."""
    if pem.is_text(path):
        raise TlsSettingsError(f"{option} is PEM text, not a path", "Save it to a file, and use the file's path.")
    try:
        with open(path, "rb") as file:
            return file.read()
    except OSError as error:
        raise TlsSettingsError(
            f"cannot read {option} {path}: {error.strerror}", "Check the path and its permissions."
        ) from error


def read_pem(path: str, option: str, kind: str) -> list[pem.Block]:
    """The certificates or the key in a file. Raises TlsSettingsError that names the option."""
    data = read_file(path, option)
    try:
        return pem.certificates(data) if kind == BUNDLE else contents(data, kind)
    except pem.PemError as error:
        raise TlsSettingsError(f"{option} {path} {error}", _GIVE_KEY if kind == KEY else _GIVE_CERTIFICATES) from error


_GIVE_CERTIFICATES = "Provide a file of PEM certificates."
_GIVE_KEY = "Provide a PEM key without a passphrase. Without client_key, client_cert must also contain the key."


def client_context(connection: Connection) -> ssl.SSLContext:
    """The context for https towards etcd. Raises TlsSettingsError for files that are missing, unreadable or no PEM."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    if not connection.validate_certs:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    _trust(context, connection)
    _identify(context, connection)
    return context


def _trust(context: ssl.SSLContext, connection: Connection) -> None:
    if connection.ca_cert is None:
        if connection.validate_certs:
            context.load_default_certs(ssl.Purpose.SERVER_AUTH)
        return
    try:
        load_cas(context, read_pem(connection.ca_cert, "ca_cert", BUNDLE))
    except ssl.SSLError as error:
        raise TlsSettingsError(
            f"ca_cert {connection.ca_cert} contains no readable certificate: {error}",
            _GIVE_CERTIFICATES,
        ) from error
    context.verify_flags |= PARTIAL_CHAIN


def _identify(context: ssl.SSLContext, connection: Connection) -> None:
    certificate, key = connection.client_cert, connection.client_key
    if certificate is None and key is None:
        return
    if certificate is None:
        raise TlsSettingsError("client_key is set without client_cert", "Set both or neither.")
    blocks = read_pem(certificate, "client_cert", CERTIFICATE) + read_pem(key or certificate, "client_key", KEY)
    try:
        load_identity(context, blocks)
    except ssl.SSLError as error:
        raise TlsSettingsError(*_why_no_identity(certificate, key or certificate, error)) from error


def _why_no_identity(certificate: str, key: str, error: Exception) -> tuple[str, str]:
    if "KEY_VALUES_MISMATCH" in str(error):
        return (
            f"client_key {key} does not belong to client_cert {certificate}",
            "Provide the key that matches the certificate.",
        )
    return (
        f"client_cert {certificate} and client_key {key} are not a certificate and its key in PEM: {error}",
        "Provide PEM files. Without client_key, client_cert must also contain the key.",
    )


def handshake(sock: socket.socket, address: Address, context: ssl.SSLContext) -> ssl.SSLSocket:
    """Speaks TLS on a connected socket, within its timeout."""
    return context.wrap_socket(sock, server_hostname=address.host.partition("%")[0])


# OpenSSL's words for an answer that is no TLS record.
_NO_TLS = ("WRONG_VERSION_NUMBER", "HTTP_REQUEST", "RECORD_LAYER_FAILURE", "PACKET_LENGTH")


def explain_plaintext(error: Exception) -> tuple[str, str]:
    """The words for a port that does not speak TLS at all."""
    return (
        f"this port does not use TLS ({error})",
        "Use http:// if the server is meant to be plaintext, or enable TLS with quorum.etcd.migrate_tls.",
    )


def explain(error: Exception, connection: Connection) -> tuple[str, str]:
    """Why TLS failed, with the library's words, and what to do next."""
    words = str(error)
    if isinstance(error, ssl.SSLCertVerificationError):
        return _explain_certificate(error, connection)
    if any(sign in words for sign in _NO_TLS):
        return explain_plaintext(error)
    if connection.client_cert is None:
        return (
            f"the server closed the TLS connection ({words})",
            "It probably requires a client certificate: set client_cert and client_key.",
        )
    return (
        f"the server did not accept client_cert {connection.client_cert} ({words})",
        "Check that it is currently valid, is signed by the server's trusted CA and allows client authentication.",
    )


# OpenSSL's numbers for why a certificate did not verify (openssl/x509_vfy.h).
_EXPIRED = 10
SELF_SIGNED = 18
# Issuer not found, self-signed, self-signed in the chain, issuer not found locally, no signature verified.
_UNKNOWN_CA = frozenset((2, 18, 19, 20, 21))
_HOSTNAME_MISMATCH = 62
_IP_ADDRESS_MISMATCH = 64


def is_trust_unknown(error: Exception) -> bool:
    """Whether a certificate chain ends at a CA that is not trusted here, or is its own."""
    return isinstance(error, ssl.SSLCertVerificationError) and error.verify_code in _UNKNOWN_CA


def is_hang_up(error: Exception) -> bool:
    """Whether the other side just closed the connection.

    Debian 12's Python (3.11.2) tells this of a handshake as an orderly end of TLS.
    """
    return isinstance(error, (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError))


def is_alert(error: Exception) -> bool:
    """Whether the other side ended the handshake in TLS's own words."""
    return isinstance(error, ssl.SSLError) and "ALERT" in str(error).upper()


def is_name_mismatch(error: ssl.SSLCertVerificationError) -> bool:
    """Whether the certificate is trusted but made for another host."""
    return error.verify_code in (_HOSTNAME_MISMATCH, _IP_ADDRESS_MISMATCH)


def _explain_certificate(error: ssl.SSLCertVerificationError, connection: Connection) -> tuple[str, str]:
    if is_name_mismatch(error):
        return (
            f"the server's certificate is for another host: {error.verify_message}",
            "Use an endpoint that is listed in the certificate.",
        )
    if error.verify_code == _EXPIRED:
        return _explain_expiry(connection.ca_cert)
    source = connection.ca_cert or "the system's trust store (ca_cert is not set)"
    if error.verify_code == SELF_SIGNED:
        return (
            (
                f"the server's certificate is not trusted by {source}: it is self-signed, or has the same subject as "
                "its CA, which OpenSSL treats as self-signed"
            ),
            "Set ca_cert to the certificate itself, or reissue it from a CA with a different subject.",
        )
    return (
        f"the server's certificate is not trusted by {source}: {error.verify_message}",
        "Set ca_cert to the CA that signed it.",
    )


def _explain_expiry(ca_cert: str | None) -> tuple[str, str]:
    """OpenSSL reports an expired CA and an expired server certificate with the same code."""
    try:
        bundle = read_certificates(read_file(ca_cert, "ca_cert")) if ca_cert else []
    except (TlsSettingsError, NoCertificate):
        bundle = []
    expired = [one.common_name or "without a name" for one in bundle if one.is_ca and one.not_after <= time.time()]
    if not expired:
        return "the server's certificate has expired", "Renew it, and check this host's clock."
    cause = f"the CA {', '.join(dict.fromkeys(expired))} in {ca_cert} has expired"
    return (
        cause if len(expired) == len(bundle) else f"the server's certificate chain has expired, and {cause}",
        "Check the clock. For a private CA of the role, run quorum.etcd.rotate_certificates; otherwise renew ca_cert.",
    )


def is_spoken_at(address: Address, patience: float = 1.0) -> bool:
    """Whether the port answers a TLS greeting with TLS, accepted or not. For telling why plaintext got no answer."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    try:
        with socket.create_connection((address.host, address.port), patience) as sock, context.wrap_socket(sock):
            return True
    except OSError as error:
        return is_alert(error)
