# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Extends the validity of a root CA, or of a certificate that it has issued. Needs the Python package cryptography."""

from __future__ import annotations

import datetime
import importlib
import typing as t

from ..._core.state.key_protection import PASSPHRASE, protection_of
from ..._core.tls.ca_directory import CaKey
from ..._formats.pki.pem import CERTIFICATE, Block, certificates, encode
from ..._formats.pki.x509 import read_certificate
from .ca_key import PACKAGE, missing_package, signing_problem


class CannotExtend(Exception):
    """A certificate's validity cannot be extended. The message gives the cause and the next step."""


def extend_ca_certificate(path: str, data: bytes, key: CaKey, key_text: str, passphrase: str, not_after: float) -> str:
    """Returns the PEM content `data` with its first certificate, a root CA, signed again to expire at `not_after`.

    `path` names the file in messages. Raises CannotExtend, InvalidCertificate.
    """
    ca = read_certificate(data)
    if not ca.declares_ca or ca.subject != ca.issuer:
        raise CannotExtend(
            f"{path} is not a self-signed X.509 v3 CA. Have its issuer sign it again with the same key and subject, "
            "and replace the file."
        )
    ca_block, *other_blocks = certificates(data)
    private_key = load_signing_key(key, key_text, encode([ca_block]), passphrase)
    return encode([sign_again(ca_block, private_key, ca.not_before, not_after), *other_blocks])


def load_signing_key(key: CaKey, key_text: str, certificate: str, passphrase: str) -> t.Any:
    """Returns a CA's private key as a cryptography object. Raises CannotExtend if it cannot sign for `certificate`."""
    problem = missing_package() or signing_problem(key, key_text, None, certificate, passphrase)
    if problem:
        raise CannotExtend(problem)
    serialization = importlib.import_module(f"{PACKAGE}.hazmat.primitives.serialization")
    password = passphrase.encode() if protection_of(key_text) == PASSPHRASE else None
    return serialization.load_pem_private_key(key_text.encode(), password)


def has_signed(private_key: t.Any, certificate: Block) -> bool:
    """Returns whether the key made the certificate's signature. The issuer's name would prove nothing."""
    parsed = importlib.import_module(f"{PACKAGE}.x509").load_der_x509_certificate(certificate.content)
    errors = importlib.import_module(f"{PACKAGE}.exceptions")
    try:
        private_key.public_key().verify(
            parsed.signature, parsed.tbs_certificate_bytes, *_verify_arguments(private_key, parsed)
        )
    except (errors.InvalidSignature, errors.UnsupportedAlgorithm, TypeError):
        return False
    return True


def _verify_arguments(key: t.Any, certificate: t.Any) -> tuple[t.Any, ...]:
    """Returns the arguments after the signature and the data that `verify` needs for an ECDSA, RSA or EdDSA key."""
    asymmetric = f"{PACKAGE}.hazmat.primitives.asymmetric"
    digest = certificate.signature_hash_algorithm
    if hasattr(key, "curve"):
        return (importlib.import_module(f"{asymmetric}.ec").ECDSA(digest),)
    # RSA-PSS needs cryptography 41.
    padding = getattr(certificate, "signature_algorithm_parameters", None)
    if not digest:
        return ()  # EdDSA
    return (padding or importlib.import_module(f"{asymmetric}.padding").PKCS1v15(), digest)


def sign_again(certificate: Block, private_key: t.Any, not_before: float, not_after: float) -> Block:
    """Returns a copy of a certificate with a new validity period and signature.

    All other fields are kept, except a serial number that is not positive.
    """
    x509 = importlib.import_module(f"{PACKAGE}.x509")
    serialization = importlib.import_module(f"{PACKAGE}.hazmat.primitives.serialization")
    hashes = importlib.import_module(f"{PACKAGE}.hazmat.primitives.hashes")
    old = x509.load_der_x509_certificate(certificate.content)
    # Keep a valid serial number: a certificate may identify its issuer by that number, and a CRL lists it.
    serial_number = old.serial_number if old.serial_number > 0 else x509.random_serial_number()
    builder = (
        x509.CertificateBuilder()
        .subject_name(old.subject)
        .issuer_name(old.issuer)
        .public_key(old.public_key())
        .serial_number(serial_number)
        .not_valid_before(datetime.datetime.fromtimestamp(not_before, datetime.timezone.utc))
        .not_valid_after(datetime.datetime.fromtimestamp(not_after, datetime.timezone.utc))
    )
    for extension in old.extensions:
        builder = builder.add_extension(extension.value, extension.critical)
    # Ed25519 takes no digest.
    digest = hashes.SHA256() if old.signature_hash_algorithm else None
    signed = builder.sign(private_key, digest)
    return Block(CERTIFICATE, signed.public_bytes(serialization.Encoding.DER))
