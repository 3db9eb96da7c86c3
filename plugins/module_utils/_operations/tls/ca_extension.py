# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Signs the certificate of a root CA again with a later expiry date. Needs the Python package cryptography."""

from __future__ import annotations

import datetime
import importlib

from ..._core.tls.ca_directory import PASSPHRASE, CaKey, protection_of
from ..._formats.pki.pem import CERTIFICATE, Block, certificates, encode
from ..._formats.pki.x509 import read_certificate
from .ca_key import PACKAGE, missing_package, signing_problem


class CannotExtend(Exception):
    """The text gives the cause and the next step."""


def extend(path: str, data: bytes, key: CaKey, key_text: str, passphrase: str, not_after: float) -> str:
    """The new contents of `path`, whose first certificate is the CA. Raises CannotExtend, InvalidCertificate.

    Every other field is kept, including the serial number: a certificate may identify its issuer by it.
    """
    found = read_certificate(data)
    if not found.declares_ca or found.subject != found.issuer:
        raise CannotExtend(
            f"{path} is not a self-signed X.509 v3 CA. Have its issuer sign it again with the same key and subject, "
            "and replace the file."
        )
    first, *others = certificates(data)
    problem = missing_package() or signing_problem(key, key_text, None, encode([first]), passphrase)
    if problem:
        raise CannotExtend(problem)
    x509 = importlib.import_module(f"{PACKAGE}.x509")
    serialization = importlib.import_module(f"{PACKAGE}.hazmat.primitives.serialization")
    hashes = importlib.import_module(f"{PACKAGE}.hazmat.primitives.hashes")
    password = passphrase.encode() if protection_of(key_text) == PASSPHRASE else None
    private_key = serialization.load_pem_private_key(key_text.encode(), password)
    old = x509.load_der_x509_certificate(first.content)
    builder = (
        x509.CertificateBuilder()
        .subject_name(old.subject)
        .issuer_name(old.issuer)
        .public_key(old.public_key())
        .serial_number(old.serial_number if old.serial_number > 0 else x509.random_serial_number())
        .not_valid_before(datetime.datetime.fromtimestamp(found.not_before, datetime.timezone.utc))
        .not_valid_after(datetime.datetime.fromtimestamp(not_after, datetime.timezone.utc))
    )
    for extension in old.extensions:
        builder = builder.add_extension(extension.value, extension.critical)
    # Ed25519 takes no digest.
    signed = builder.sign(private_key, hashes.SHA256() if old.signature_hash_algorithm else None)
    return encode([Block(CERTIFICATE, signed.public_bytes(serialization.Encoding.DER)), *others])
