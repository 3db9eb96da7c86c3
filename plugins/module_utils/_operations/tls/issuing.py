# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates private CAs, and issues keys and certificates from them. Needs the Python package cryptography."""

from __future__ import annotations

import datetime
import importlib
import ipaddress
import typing as t
from pathlib import Path

from ..._core.state.key_protection import PASSPHRASE, protection_of
from ..._core.state.text import decode_keys
from ..._core.tls.ca_directory import CaKey
from ..._core.tls.key_types import ECDSA, RSA
from ..._formats.bounded import read_bytes
from .ca_key import PACKAGE, UnusableKey, missing_package, signing_problem

# The clock of a host may be behind.
_BACKDATED = datetime.timedelta(minutes=10)
_KEY_USAGES = (
    "digital_signature content_commitment key_encipherment data_encipherment key_agreement key_cert_sign crl_sign "
    "encipher_only decipher_only"
)


class Request(t.NamedTuple):
    """The subject, alternative names, extended key usages and key type of a certificate to issue."""

    organization: str
    unit: str
    common_name: str
    names: t.Sequence[str]
    usages: t.Sequence[str]
    key_type: str = ECDSA


def _cryptography(name: str) -> t.Any:
    """Imports a submodule of the package cryptography, such as `x509`."""
    return importlib.import_module(f"{PACKAGE}.{name}")


class Signer:
    """A CA that issues certificates.

    `key_text`, if given, is used instead of the key file's content. Raises UnusableKey, OSError and ValueError.
    """

    def __init__(self, certificate_path: str, key_path: str, key_text: str | None, passphrase: str) -> None:
        certificate = decode_keys(read_bytes(certificate_path))
        self._key = _load_key(key_path, key_text, passphrase, certificate)
        self._certificate = _cryptography("x509").load_pem_x509_certificate(certificate.encode())

    def issue(self, request: Request, days: float) -> tuple[str, str]:
        """Returns a new key and its certificate, in PEM format."""
        key = _new_key(request.key_type)
        builder = _builder(_subject(request), key, days).issuer_name(self._certificate.subject)
        key_pem = _key_to_pem(key, passphrase="")
        extensions = [(self._authority_key_identifier(), False), *_extensions(request)]
        return key_pem, _sign(builder, extensions, self._key)

    def _authority_key_identifier(self) -> t.Any:
        """Returns the authorityKeyIdentifier extension for the certificates that this CA issues.

        Old and new CAs have the same subject, so later runs identify the issuer by this extension.
        """
        x509 = _cryptography("x509")
        try:
            key_id = self._certificate.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value
        except x509.ExtensionNotFound:
            return x509.AuthorityKeyIdentifier.from_issuer_public_key(self._certificate.public_key())
        return x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(key_id)


def new_ca_key(passphrase: str) -> str:
    """Returns a new ECDSA key in PEM format, encrypted unless the passphrase is empty."""
    return _key_to_pem(_new_key(ECDSA), passphrase)


def encrypted_key(path: str, passphrase: str) -> str:
    """Reads a private key file, and returns the key as PEM that is encrypted with the passphrase."""
    return _key_to_pem(_load_key(path, None, passphrase), passphrase)


def ca_certificate(key_path: str, key_text: str | None, passphrase: str, organization: str, days: int) -> str:
    """Returns a self-signed CA certificate that is named after its key file, in PEM format.

    `key_text`, if given, is used instead of the key file's content.
    """
    key = _load_key(key_path, key_text, passphrase)
    subject = _subject(Request(organization, "", f"{organization} {Path(key_path).stem}", (), ()))
    extensions = (
        _cryptography("x509").BasicConstraints(ca=True, path_length=None),
        _key_usage("key_cert_sign", "crl_sign"),
    )
    critical_extensions = [(extension, True) for extension in extensions]
    return _sign(_builder(subject, key, days).issuer_name(subject), critical_extensions, key)


def _new_key(key_type: str) -> t.Any:
    if key_type == RSA:
        return _cryptography("hazmat.primitives.asymmetric.rsa").generate_private_key(
            public_exponent=65537, key_size=2048
        )
    curves = _cryptography("hazmat.primitives.asymmetric.ec")
    return curves.generate_private_key(curves.SECP256R1())


def _load_key(path: str, text: str | None, passphrase: str, certificate: str = "") -> t.Any:
    """Loads a private key from `text`, or else from `path`. Raises UnusableKey if it cannot sign for `certificate`."""
    text = text or decode_keys(read_bytes(path))
    protection = protection_of(text)
    problem = missing_package() or signing_problem(CaKey(path, protection), text, None, certificate, passphrase)
    if problem:
        raise UnusableKey(problem)
    password = passphrase.encode() if protection == PASSPHRASE else None
    return _cryptography("hazmat.primitives.serialization").load_pem_private_key(text.encode(), password)


def _key_to_pem(key: t.Any, passphrase: str) -> str:
    """Returns a private key in PEM format, encrypted unless the passphrase is empty."""
    serialization = _cryptography("hazmat.primitives.serialization")
    form = serialization.PrivateFormat.TraditionalOpenSSL
    encryption = serialization.NoEncryption()
    if passphrase:
        # The traditional format has a weak key derivation function.
        form = serialization.PrivateFormat.PKCS8
        encryption = serialization.BestAvailableEncryption(passphrase.encode())
    return str(key.private_bytes(serialization.Encoding.PEM, form, encryption).decode())


def _builder(subject: t.Any, key: t.Any, days: float) -> t.Any:
    """Returns a certificate builder for the subject and key that is valid for `days`, and has no issuer yet."""
    x509 = _cryptography("x509")
    now = datetime.datetime.now(datetime.timezone.utc)
    return (
        x509.CertificateBuilder()
        .subject_name(subject)
        .public_key(key.public_key())
        .serial_number(x509.random_serial_number())
        .not_valid_before(now - _BACKDATED)
        .not_valid_after(now + datetime.timedelta(days=days))
        .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
    )


def _sign(builder: t.Any, extensions: t.Iterable[tuple[t.Any, bool]], key: t.Any) -> str:
    """Adds the extensions to a certificate builder, signs it with the key, and returns the certificate as PEM."""
    for extension, critical in extensions:
        builder = builder.add_extension(extension, critical)
    # Ed25519 and Ed448 have no key size, and take no digest.
    digest = _cryptography("hazmat.primitives.hashes").SHA256() if hasattr(key, "key_size") else None
    certificate = builder.sign(key, digest)
    serialization = _cryptography("hazmat.primitives.serialization")
    return str(certificate.public_bytes(serialization.Encoding.PEM).decode())


def _key_usage(*allowed: str) -> t.Any:
    """Returns an X.509 keyUsage extension that permits only the named usages."""
    return _cryptography("x509").KeyUsage(**{name: name in allowed for name in _KEY_USAGES.split()})


def _subject(request: Request) -> t.Any:
    x509 = _cryptography("x509")
    fields = {
        x509.NameOID.ORGANIZATION_NAME: request.organization,
        x509.NameOID.ORGANIZATIONAL_UNIT_NAME: request.unit,
        x509.NameOID.COMMON_NAME: request.common_name,
    }
    return x509.Name([x509.NameAttribute(field, value) for field, value in fields.items() if value])


def _extensions(request: Request) -> t.Iterator[tuple[t.Any, bool]]:
    """Yields the X.509 extensions for a requested certificate, each with whether it is critical."""
    x509 = _cryptography("x509")
    purposes = {"serverAuth": x509.ExtendedKeyUsageOID.SERVER_AUTH, "clientAuth": x509.ExtendedKeyUsageOID.CLIENT_AUTH}
    yield _key_usage("digital_signature", "key_encipherment"), True
    yield x509.ExtendedKeyUsage([purposes[usage] for usage in request.usages]), False
    if request.names:
        yield x509.SubjectAlternativeName([_alt_name(name) for name in request.names]), False


def _alt_name(name: str) -> t.Any:
    """Returns the X.509 subject alternative name for an IP address or a host name."""
    try:
        return _cryptography("x509").IPAddress(ipaddress.ip_address(name))
    except ValueError:
        if not name.isascii():
            name = name.encode("idna").decode()
        return _cryptography("x509").DNSName(name)
