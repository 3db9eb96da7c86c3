# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Certificate authorities that issue certificates with common names, as other tools do."""

from __future__ import annotations

import ipaddress
from datetime import UTC, datetime, timedelta
from typing import NamedTuple

from cryptography import x509
from cryptography.hazmat.primitives import hashes, serialization
from cryptography.hazmat.primitives.asymmetric import rsa
from cryptography.x509.oid import ExtendedKeyUsageOID, NameOID

SERVER = (ExtendedKeyUsageOID.SERVER_AUTH,)
CLIENT = (ExtendedKeyUsageOID.CLIENT_AUTH,)
LOOPBACK = ("localhost", "127.0.0.1")


class Pair(NamedTuple):
    """A certificate and its private key, in PEM."""

    cert: str
    key: str


def subject(common_name):
    return x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, common_name)])


def alternative_name(name):
    try:
        return x509.IPAddress(ipaddress.ip_address(name))
    except ValueError:
        return x509.DNSName(name)


def key_usage(is_ca):
    unused = ("content_commitment", "data_encipherment", "key_agreement", "encipher_only", "decipher_only", "crl_sign")
    return x509.KeyUsage(
        digital_signature=True, key_encipherment=True, key_cert_sign=is_ca, **dict.fromkeys(unused, False)
    )


class Authority:
    def __init__(self, common_name, years=10):
        self._name = subject(common_name)
        self._years = years
        self._key = rsa.generate_private_key(65537, 2048)
        self.cert, self.key = self._sign(self._name, self._key, years, [])

    def issue(self, common_name, names=(), usages=SERVER + CLIENT, years=None):
        extensions = [x509.ExtendedKeyUsage(usages)]
        if names:
            extensions.append(x509.SubjectAlternativeName([alternative_name(name) for name in names]))
        key = rsa.generate_private_key(65537, 2048)
        return self._sign(subject(common_name), key, years or self._years, extensions)

    def client(self):
        """Credentials for the tests' own client, which are on no host."""
        pair = self.issue("test-client", usages=CLIENT)
        return self.cert, pair.key, pair.cert

    def _sign(self, name, key, years, extensions):
        start = datetime.now(UTC) - timedelta(minutes=5)
        is_ca = key is self._key
        builder = (
            x509.CertificateBuilder()
            .subject_name(name)
            .issuer_name(self._name)
            .public_key(key.public_key())
            .serial_number(x509.random_serial_number())
            .not_valid_before(start)
            .not_valid_after(start + timedelta(days=365 * years))
            .add_extension(x509.BasicConstraints(ca=is_ca, path_length=None), critical=True)
            .add_extension(key_usage(is_ca), critical=True)
            .add_extension(x509.SubjectKeyIdentifier.from_public_key(key.public_key()), critical=False)
            .add_extension(x509.AuthorityKeyIdentifier.from_issuer_public_key(self._key.public_key()), critical=False)
        )
        for extension in extensions:
            builder = builder.add_extension(extension, critical=False)
        pem = serialization.Encoding.PEM
        return Pair(
            builder.sign(self._key, hashes.SHA256()).public_bytes(pem).decode(),
            key.private_bytes(pem, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()).decode(),
        )
