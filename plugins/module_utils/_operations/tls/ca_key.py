# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies that the key of a private CA can sign.

This uses the Python package cryptography, as signing does. Only the CA host needs the package.
"""

from __future__ import annotations

import importlib
import socket
import sys
import typing as t

from ..._core.state.key_protection import PASSPHRASE, UNREADABLE, VAULT, protection_of
from ..._core.tls.ca_directory import CaKey

PACKAGE = "cryptography"


class UnusableKey(Exception):
    """A key cannot sign. The message gives the cause and the next step."""


def missing_package() -> str:
    """Returns installation instructions if the package cryptography cannot be imported; empty if it can."""
    try:
        importlib.import_module(f"{PACKAGE}.x509")
    except Exception:  # noqa: BLE001  # pylint: disable=broad-except  # a broken one cannot sign either
        return (
            f"{sys.executable} on the CA host {socket.gethostname()} lacks the Python package {PACKAGE}. "
            f"Install it: {sys.executable} -m pip install {PACKAGE}, or the distribution's package python3-{PACKAGE}."
        )
    return ""


def signing_problem(key: CaKey, text: str | None, decrypted: str | None, certificate: str, passphrase: str) -> str:
    """Returns why a CA's key cannot sign for its certificate; empty if it can.

    `text` is the content of the key file, and `decrypted` that content after ansible-vault decryption. `certificate` is
    PEM, or "" if none exists yet.
    """
    if decrypted is not None:
        text = decrypted
    try:
        public = _derive_public_key(key, text, passphrase)
        if certificate and public != _certificate_public_key(key.path[: -len("key")] + "crt", certificate):
            raise UnusableKey(f"{key.path} does not match its CA certificate. Restore both from a backup.")
    except UnusableKey as problem:
        return str(problem)
    return ""


def _derive_public_key(key: CaKey, text: str | None, passphrase: str) -> bytes:
    """Returns the DER public key of the PEM private key in `text`. Raises UnusableKey if that cannot be loaded."""
    protection = protection_of(text)
    password = passphrase.encode("utf-8") if protection == PASSPHRASE else None
    _require_decryptable(key.path, (key.protection, protection), passphrase)
    serialization = importlib.import_module(f"{PACKAGE}.hazmat.primitives.serialization")
    try:
        private = serialization.load_pem_private_key((text or "").encode("utf-8"), password)
    except Exception as error:  # pylint: disable=broad-except  # the type varies by version
        if password:
            raise UnusableKey(
                f"etcd_cluster_ca_passphrase is not the passphrase of {key.path}. Set it to the one that the key was "
                "encrypted with."
            ) from error
        raise UnusableKey(f"{key.path} contains no private key in PEM format. Restore it from a backup.") from error
    return _to_der(private.public_key(), serialization)


def _require_decryptable(file: str, protections: tuple[str, str], passphrase: str) -> None:
    """Raises UnusableKey if a key file is unreadable, or encrypted in a way that this run cannot undo.

    `protections` describes the key before and after ansible-vault decryption.
    """
    on_disk, after_vault = protections
    if after_vault == UNREADABLE:
        raise UnusableKey(f"{file} cannot be read. Run this as a user with read access.")
    if after_vault == VAULT:
        raise UnusableKey(
            f"{file} is encrypted with ansible-vault, and this run cannot decrypt it. Provide the vault password, for "
            "example with --vault-password-file, and keep vaulted keys on the controller (etcd_cluster_ca_host "
            "localhost)."
        )
    if on_disk == VAULT and after_vault == PASSPHRASE:
        raise UnusableKey(f"{file} is encrypted twice. Run ansible-vault decrypt on it; the passphrase is enough.")
    if after_vault == PASSPHRASE and not passphrase:
        raise UnusableKey(f"{file} is encrypted. Set etcd_cluster_ca_passphrase to its passphrase.")


def _certificate_public_key(file: str, certificate: str) -> bytes:
    """Returns the DER public key of a PEM certificate. Raises UnusableKey, naming `file`, if it is invalid."""
    serialization = importlib.import_module(f"{PACKAGE}.hazmat.primitives.serialization")
    x509 = importlib.import_module(f"{PACKAGE}.x509")
    try:
        public = x509.load_pem_x509_certificate(certificate.encode("utf-8")).public_key()
    except Exception as error:  # pylint: disable=broad-except
        raise UnusableKey(f"{file} contains no certificate in PEM format. Restore it from a backup.") from error
    return _to_der(public, serialization)


def _to_der(public: t.Any, serialization: t.Any) -> bytes:
    encoding = serialization.Encoding.DER
    form = serialization.PublicFormat.SubjectPublicKeyInfo
    return t.cast(bytes, public.public_bytes(encoding, form))
