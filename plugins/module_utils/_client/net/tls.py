# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Builds the TLS client context from the connection options, and explains TLS failures.

https never falls back to plaintext. The server is verified against `ca_cert` alone if that is set, and otherwise
against the system trust store. Only `validate_certs: false` skips verification. An http endpoint is always plaintext.
"""

from __future__ import annotations

import contextlib
import socket
import ssl
import time
import typing as t

from ..._core.refusals import terms
from ..._core.refusals.advice import FOREIGN, Advice, Text, advise, wording
from ..._formats.bounded import read_bytes
from ..._formats.pki import pem
from ..._formats.pki.tls_files import BUNDLE, CERTIFICATE, KEY, required_blocks
from ..._formats.pki.x509 import Certificate, InvalidCertificate, read_certificates
from .tls_loading import load_cas, load_identity

if t.TYPE_CHECKING:
    from ..endpoint import Connection
    from .addresses import Address

# etcd trusts every certificate in a CA bundle, including intermediates. OpenSSL needs this flag to do the same
# (x509_vfy.h; Python defines it since 3.10).
PARTIAL_CHAIN = 0x80000


class TlsSettingsError(Exception):
    """The TLS options are invalid. `next_step` says which one to correct."""

    def __init__(self, reason: str, next_step: Text) -> None:
        super().__init__(reason)
        self.next_step = next_step


def read_file(path: str, option: str) -> bytes:
    """Returns the bytes of a PEM file. Raises TlsSettingsError that names the option."""
    if pem.is_text(path):
        next_step = advise("Save it to a file, and set {} to the file's path.", terms.option(option))
        raise TlsSettingsError(f"{_FILES[option]} is PEM text, not a path", next_step)
    try:
        return read_bytes(path)
    except OSError as error:
        raise TlsSettingsError(
            f"cannot read {_FILES[option]} {path}: {error.strerror}", _option_advice(option, "a readable file")
        ) from error


def read_pem(path: str, option: str, kind: str) -> list[pem.Block]:
    """Returns the certificates or the key in a file. Raises TlsSettingsError that names the option."""
    data = read_file(path, option)
    try:
        if kind == BUNDLE:
            return pem.certificates(data)
        return required_blocks(data, kind)
    except pem.PemError as error:
        wanted = _PEM_KEY if kind == KEY else _PEM_CERTIFICATES
        next_step = _option_advice(option, wanted)
        raise TlsSettingsError(f"{_FILES[option]} {path} {error}", next_step) from error


_FILES = {"ca_cert": "the CA bundle", "client_cert": "the client certificate", "client_key": "the client key"}
_PEM_CERTIFICATES = "a file of PEM certificates"
_OR_DEPLOY = " If the role installs the certificates, leave it unset and run quorum.etcd.deploy."
_PEM_KEY = "a PEM key without a passphrase"


def _option_advice(option: str, wanted: str) -> Advice:
    """Returns the advice to set a TLS file option to the kind of file that `wanted` describes."""
    step = advise("Set {} to {}.", terms.option(option), wanted)
    # On the role's own hosts, `deploy` writes these files unless a variable names others.
    return Advice(step, wording(step, FOREIGN) + _OR_DEPLOY, step)


def client_context(connection: Connection) -> ssl.SSLContext:
    """Builds the SSL context for https. Raises TlsSettingsError if a file is missing, unreadable or not PEM."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.minimum_version = ssl.TLSVersion.TLSv1_2
    if not connection.validate_certs:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    _load_trusted_cas(context, connection)
    _load_client_cert(context, connection)
    return context


def _load_trusted_cas(context: ssl.SSLContext, connection: Connection) -> None:
    """Makes the context trust `ca_cert`, or else the system's CAs if it verifies servers. Raises TlsSettingsError."""
    if connection.ca_cert is None:
        if connection.validate_certs:
            context.load_default_certs(ssl.Purpose.SERVER_AUTH)
        return
    try:
        load_cas(context, read_pem(connection.ca_cert, "ca_cert", BUNDLE))
    except ssl.SSLError as error:
        raise TlsSettingsError(
            f"the CA bundle {connection.ca_cert} contains no readable certificate: {error}",
            _option_advice("ca_cert", _PEM_CERTIFICATES),
        ) from error
    context.verify_flags |= PARTIAL_CHAIN


def _load_client_cert(context: ssl.SSLContext, connection: Connection) -> None:
    """Loads the connection's client certificate and key, if any. Without `client_key`, one file must have both."""
    certificate = connection.client_cert
    key = connection.client_key
    if certificate is None and key is None:
        return
    if certificate is None:
        raise TlsSettingsError("the client key has no certificate", _option_advice("client_cert", "its certificate"))
    blocks = read_pem(certificate, "client_cert", CERTIFICATE) + read_pem(key or certificate, "client_key", KEY)
    try:
        load_identity(context, blocks)
    except ssl.SSLError as error:
        raise TlsSettingsError(*_explain_client_cert(certificate, key or certificate, error)) from error


def _explain_client_cert(certificate: str, key: str, error: Exception) -> tuple[str, Text]:
    """Returns the cause and the next step for a client certificate and key that OpenSSL cannot load."""
    if "KEY_VALUES_MISMATCH" in str(error):
        return (
            f"the key {key} does not belong to the client certificate {certificate}",
            _option_advice("client_key", "the key that matches the certificate"),
        )
    return (
        f"{certificate} and {key} are not a client certificate and its key in PEM: {error}",
        _option_advice("client_cert", "a PEM certificate that OpenSSL accepts"),
    )


def handshake(sock: socket.socket, address: Address, context: ssl.SSLContext) -> ssl.SSLSocket:
    """Performs the TLS handshake on a connected socket, within the socket's timeout."""
    return context.wrap_socket(sock, server_hostname=address.host.partition("%")[0])


# OpenSSL's errors for a response that is not a TLS record.
_NO_TLS = ("WRONG_VERSION_NUMBER", "HTTP_REQUEST", "RECORD_LAYER_FAILURE", "PACKET_LENGTH")


def explain_plaintext(error: Exception) -> tuple[str, Text]:
    """Returns the cause and the next step for a port that does not use TLS."""
    return (
        f"this port does not use TLS ({error})",
        Advice(
            "Use http:// if the server is meant to be plaintext.",
            "To enable TLS, run quorum.etcd.migrate_tls. Otherwise use -e etcd_cluster_tls=false.",
            "Use http:// in etcd_cluster_endpoints and etcd_cluster_client_urls, or unset them.",
        ),
    )


def explain(error: Exception, connection: Connection) -> tuple[str, Text]:
    """Returns the cause of a TLS failure, including the library's message, and the next step."""
    message = str(error)
    if isinstance(error, ssl.SSLCertVerificationError):
        return _explain_certificate(error, connection)
    if is_plaintext(error):
        return explain_plaintext(error)
    if connection.client_cert is None:
        return (
            f"the server closed the TLS connection ({message})",
            "It probably requires a client certificate. " + Advice(_SET_IDENTITY, terms.USE_HTTPS, _SET_IDENTITY),
        )
    # The server's alert does not say why it could not parse a certificate.
    detail = _client_cert_defect(connection) or message
    return (
        f"the server did not accept the client certificate {connection.client_cert} ({detail})",
        _option_advice("client_cert", "a valid certificate for client authentication from a CA that the server trusts"),
    )


def _client_cert_defect(connection: Connection) -> str:
    """Describes a defect that keeps etcd from parsing the client's certificate chain; empty if none is found."""
    for certificate in _readable_certificates(connection.client_cert, "client_cert"):
        if certificate.defect:
            return f"it has {certificate.defect}"
    return ""


def _readable_certificates(path: str | None, option: str) -> list[Certificate]:
    """Returns the certificates in a PEM file; empty if there is no path, or the file is unreadable or invalid."""
    if not path:
        return []
    try:
        return read_certificates(read_file(path, option))
    except (TlsSettingsError, InvalidCertificate):
        return []


_SET_IDENTITY = advise("Set {} and {}.", terms.option("client_cert"), terms.option("client_key"))


# OpenSSL's certificate verification error codes (openssl/x509_vfy.h).
_NOT_YET_VALID = 9
_EXPIRED = 10
SELF_SIGNED = 18
# Issuer not found, self-signed, self-signed in the chain, issuer not found locally, no signature verified.
_UNKNOWN_CA = frozenset((2, 18, 19, 20, 21))
_HOSTNAME_MISMATCH = 62
_IP_ADDRESS_MISMATCH = 64


def is_plaintext(error: Exception) -> bool:
    """Returns whether the server responded without TLS."""
    return any(marker in str(error) for marker in _NO_TLS)


def is_bad_certificate(error: Exception) -> bool:
    return isinstance(error, ssl.SSLCertVerificationError)


def is_unknown_ca(error: Exception) -> bool:
    """Returns whether verification failed because of an untrusted CA or a self-signed certificate."""
    return isinstance(error, ssl.SSLCertVerificationError) and error.verify_code in _UNKNOWN_CA


def is_connection_closed(error: Exception) -> bool:
    """Returns whether the server closed the connection without an error alert.

    During a handshake, Debian 12's Python (3.11.2) reports this as a clean TLS shutdown.
    """
    return isinstance(error, (ConnectionError, ssl.SSLEOFError, ssl.SSLZeroReturnError))


def is_alert(error: Exception) -> bool:
    """Returns whether the server aborted the handshake with a TLS alert."""
    return isinstance(error, ssl.SSLError) and "ALERT" in str(error).upper()


def is_name_mismatch(error: ssl.SSLCertVerificationError) -> bool:
    """Returns whether the certificate is trusted but issued for another host."""
    return error.verify_code in (_HOSTNAME_MISMATCH, _IP_ADDRESS_MISMATCH)


def _explain_certificate(error: ssl.SSLCertVerificationError, connection: Connection) -> tuple[str, Text]:
    """Returns the cause and the next step for a server certificate that has failed verification."""
    if is_name_mismatch(error):
        return (
            f"the server's certificate is for another host: {error.verify_message}",
            Advice(
                "Use an endpoint that is listed in the certificate.",
                "Add that name to etcd_cluster_certificate_names and run quorum.etcd.deploy, or correct "
                "etcd_cluster_endpoints.",
                "Set etcd_cluster_client_urls of that host to a URL whose host is listed in the certificate.",
            ),
        )
    if error.verify_code == _NOT_YET_VALID:
        return "the server's certificate or its CA is not valid yet", "Check the clocks of this host and of the issuer."
    if error.verify_code == _EXPIRED:
        return _explain_expiry(connection.ca_cert)
    source = connection.ca_cert or "the system's trust store"
    if error.verify_code == SELF_SIGNED:
        return (
            (
                f"the server's certificate is not trusted by {source}: it is self-signed, or has the same subject as "
                "its CA, which OpenSSL treats as self-signed"
            ),
            Advice(
                _TRUST_SELF_SIGNED,
                "Issue it from a CA with a different subject, and run quorum.etcd.deploy.",
                _TRUST_SELF_SIGNED,
            ),
        )
    return (
        f"the server's certificate is not trusted by {source}: {error.verify_message}",
        _option_advice("ca_cert", "the CA that signed it"),
    )


_TRUST_SELF_SIGNED = advise(
    "Set {} to a file with the certificates of all members. Members with auto-tls have no CA: to connect without "
    "verifying them, use {}.",
    terms.option("ca_cert"),
    terms.setting("validate_certs", "false"),
)


def _explain_expiry(ca_cert: str | None) -> tuple[str, Text]:
    """Returns the cause and the next step for an expired certificate in the server's chain."""
    # OpenSSL reports an expired CA and an expired server certificate with the same code.
    bundle = _readable_certificates(ca_cert, "ca_cert")
    expired_cas = [certificate for certificate in bundle if certificate.is_ca and certificate.not_after <= time.time()]
    if not expired_cas:
        next_step = advise("Check this host's clock, and renew the certificate ({}).", _RENEW)
        return "the server's certificate has expired", next_step
    names = dict.fromkeys(ca.common_name or "without a name" for ca in expired_cas)
    cause = f"the CA {', '.join(names)} in {ca_cert} has expired"
    if len(expired_cas) < len(bundle):
        cause = f"the server's certificate chain has expired, and {cause}"
    return cause, advise("Check this host's clock, and renew the CA ({}).", _RENEW)


_RENEW = Advice(
    "on a cluster of the role, quorum.etcd.rotate_certificates",
    "quorum.etcd.rotate_certificates",
    "with the tool that issued it",
)


def client_hello(address: Address) -> bytes:
    """Returns the first message of a TLS handshake, which contains no client certificate."""
    outgoing = ssl.MemoryBIO()
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    client = context.wrap_bio(ssl.MemoryBIO(), outgoing, server_hostname=address.host.partition("%")[0])
    with contextlib.suppress(ssl.SSLWantReadError):
        client.do_handshake()
    return outgoing.read()


def is_tls_port(address: Address, timeout: float = 1.0) -> bool:
    """Returns whether the port completes a TLS handshake or sends an alert, to diagnose a failed plaintext request."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT)
    context.check_hostname = False
    context.verify_mode = ssl.CERT_NONE
    try:
        with socket.create_connection((address.host, address.port), timeout) as sock, context.wrap_socket(sock):
            return True
    except OSError as error:
        return is_alert(error)
