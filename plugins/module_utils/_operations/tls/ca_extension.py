# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Signs the certificate of a root CA, or one that it has issued, again. Needs the Python package cryptography."""

from __future__ import annotations

import datetime
import importlib
import typing as t

from ..._core.tls.ca_directory import PASSPHRASE, CaKey, protection_of
from ..._formats.pki.pem import CERTIFICATE, Block, certificates, encode
from ..._formats.pki.x509 import read_certificate
from .ca_key import PACKAGE, missing_package, signing_problem


class CannotExtend(Exception):
    """The text gives the cause and the next step."""


def extend(path: str, data: bytes, key: CaKey, key_text: str, passphrase: str, not_after: float) -> str:
    """The new contents of `path`, whose first certificate is the CA. Raises CannotExtend, InvalidCertificate."""
    found = read_certificate(data)
    if not found.declares_ca or found.subject != found.issuer:
        raise CannotExtend(
            f"{path} is not a self-signed X.509 v3 CA. Have its issuer sign it again with the same key and subject, "
            "and replace the file."
        )
    first, *others = certificates(data)
    private_key = load_signing_key(key, key_text, encode([first]), passphrase)
    return encode([sign_again(first, private_key, found.not_before, not_after), *others])


def load_signing_key(key: CaKey, key_text: str, certificate: str, passphrase: str) -> t.Any:
    """Raises CannotExtend."""
    problem = missing_package() or signing_problem(key, key_text, None, certificate, passphrase)
    if problem:
        raise CannotExtend(problem)
    serialization = importlib.import_module(f"{PACKAGE}.hazmat.primitives.serialization")
    password = passphrase.encode() if protection_of(key_text) == PASSPHRASE else None
    return serialization.load_pem_private_key(key_text.encode(), password)


def has_signed(private_key: t.Any, certificate: Block) -> bool:
    """Verifies the signature. The issuer's name proves nothing."""
    found = importlib.import_module(f"{PACKAGE}.x509").load_der_x509_certificate(certificate.content)
    errors = importlib.import_module(f"{PACKAGE}.exceptions")
    try:
        private_key.public_key().verify(found.signature, found.tbs_certificate_bytes, *_scheme(private_key, found))
    except (errors.InvalidSignature, errors.UnsupportedAlgorithm, TypeError):
        return False
    return True


def _scheme(key: t.Any, certificate: t.Any) -> tuple[t.Any, ...]:
    """The further arguments of `verify` for ECDSA, RSA or EdDSA. RSA-PSS needs cryptography 41."""
    asymmetric, digest = f"{PACKAGE}.hazmat.primitives.asymmetric", certificate.signature_hash_algorithm
    if hasattr(key, "curve"):
        return (importlib.import_module(f"{asymmetric}.ec").ECDSA(digest),)
    padding = getattr(certificate, "signature_algorithm_parameters", None)
    return (padding or importlib.import_module(f"{asymmetric}.padding").PKCS1v15(), digest) if digest else ()


def sign_again(certificate: Block, private_key: t.Any, not_before: float, not_after: float) -> Block:
    """Keeps every other field. A certificate may identify its issuer by the serial number, and a CRL lists it."""
    x509 = importlib.import_module(f"{PACKAGE}.x509")
    serialization = importlib.import_module(f"{PACKAGE}.hazmat.primitives.serialization")
    hashes = importlib.import_module(f"{PACKAGE}.hazmat.primitives.hashes")
    old = x509.load_der_x509_certificate(certificate.content)
    builder = (
        x509.CertificateBuilder()
        .subject_name(old.subject)
        .issuer_name(old.issuer)
        .public_key(old.public_key())
        .serial_number(old.serial_number if old.serial_number > 0 else x509.random_serial_number())
        .not_valid_before(datetime.datetime.fromtimestamp(not_before, datetime.timezone.utc))
        .not_valid_after(datetime.datetime.fromtimestamp(not_after, datetime.timezone.utc))
    )
    for extension in old.extensions:
        builder = builder.add_extension(extension.value, extension.critical)
    # Ed25519 takes no digest.
    signed = builder.sign(private_key, hashes.SHA256() if old.signature_hash_algorithm else None)
    return Block(CERTIFICATE, signed.public_bytes(serialization.Encoding.DER))
