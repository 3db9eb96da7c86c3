# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Issues keys and certificates from a private CA. Needs the Python package cryptography."""

from __future__ import annotations

import datetime
import importlib
import ipaddress
import typing as t

from ..._core.tls.ca_directory import PASSPHRASE, CaKey, protection_of
from .ca_key import PACKAGE, UnusableKey, missing_package, signing_problem

# The clock of a host may be behind.
_BACKDATED = datetime.timedelta(minutes=10)
_KEY_USAGES = (
    "digital_signature content_commitment key_encipherment data_encipherment key_agreement key_cert_sign crl_sign "
    "encipher_only decipher_only"
)


class Request(t.NamedTuple):
    organization: str
    unit: str
    common_name: str
    names: t.Sequence[str]
    usages: t.Sequence[str]


def _part(name: str) -> t.Any:
    return importlib.import_module(f"{PACKAGE}.{name}")


class Signer:
    """A CA. `key_text` replaces the contents of the key file. Raises UnusableKey, OSError and ValueError."""

    def __init__(self, certificate_path: str, key_path: str, key_text: str | None, passphrase: str) -> None:
        certificate, text = _read(certificate_path), key_text or _read(key_path)
        protection = protection_of(text)
        problem = missing_package() or signing_problem(CaKey(key_path, protection), text, None, certificate, passphrase)
        if problem:
            raise UnusableKey(problem)
        password = passphrase.encode() if protection == PASSPHRASE else None
        self._key = _part("hazmat.primitives.serialization").load_pem_private_key(text.encode(), password)
        self._certificate = _part("x509").load_pem_x509_certificate(certificate.encode())

    def issue(self, request: Request, days: int) -> tuple[str, str]:
        """A new key and its certificate, in PEM format."""
        x509, serialization = _part("x509"), _part("hazmat.primitives.serialization")
        curves, now = _part("hazmat.primitives.asymmetric.ec"), datetime.datetime.now(datetime.timezone.utc)
        key = curves.generate_private_key(curves.SECP256R1())
        builder = (
            x509.CertificateBuilder()
            .subject_name(_subject(request))
            .issuer_name(self._certificate.subject)
            .public_key(key.public_key())
            .serial_number(x509.random_serial_number())
            .not_valid_before(now - _BACKDATED)
            .not_valid_after(now + datetime.timedelta(days=days))
            .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
            .add_extension(self._identifier(), critical=False)
        )
        for extension, critical in _extensions(request):
            builder = builder.add_extension(extension, critical)
        # Ed25519 and Ed448 have no key size, and take no digest.
        digest = _part("hazmat.primitives.hashes").SHA256() if hasattr(self._key, "key_size") else None
        pem, plain = serialization.Encoding.PEM, serialization.NoEncryption()
        return (
            key.private_bytes(pem, serialization.PrivateFormat.TraditionalOpenSSL, plain).decode(),
            builder.sign(self._key, digest).public_bytes(pem).decode(),
        )

    def _identifier(self) -> t.Any:
        """Old and new CAs have the same subject. Later plans identify the issuer by this extension."""
        x509 = _part("x509")
        try:
            own = self._certificate.extensions.get_extension_for_class(x509.SubjectKeyIdentifier).value
        except x509.ExtensionNotFound:
            return x509.AuthorityKeyIdentifier.from_issuer_public_key(self._certificate.public_key())
        return x509.AuthorityKeyIdentifier.from_issuer_subject_key_identifier(own)


def _read(path: str) -> str:
    with open(path, encoding="utf-8", errors="ignore") as file:
        return file.read()


def _subject(request: Request) -> t.Any:
    x509 = _part("x509")
    fields = {
        x509.NameOID.ORGANIZATION_NAME: request.organization,
        x509.NameOID.ORGANIZATIONAL_UNIT_NAME: request.unit,
        x509.NameOID.COMMON_NAME: request.common_name,
    }
    return x509.Name([x509.NameAttribute(field, value) for field, value in fields.items() if value])


def _extensions(request: Request) -> t.Iterator[tuple[t.Any, bool]]:
    """Each with whether it is critical."""
    x509 = _part("x509")
    purposes = {"serverAuth": x509.ExtendedKeyUsageOID.SERVER_AUTH, "clientAuth": x509.ExtendedKeyUsageOID.CLIENT_AUTH}
    yield (
        x509.KeyUsage(**{name: name in ("digital_signature", "key_encipherment") for name in _KEY_USAGES.split()}),
        True,
    )
    yield x509.ExtendedKeyUsage([purposes[usage] for usage in request.usages]), False
    if request.names:
        yield x509.SubjectAlternativeName([_alt_name(name) for name in request.names]), False


def _alt_name(name: str) -> t.Any:
    try:
        return _part("x509").IPAddress(ipaddress.ip_address(name))
    except ValueError:
        return _part("x509").DNSName(name if name.isascii() else name.encode("idna").decode())
