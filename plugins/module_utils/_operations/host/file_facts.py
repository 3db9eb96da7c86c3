# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reads local files and determines whether a certificate needs renewal."""

from __future__ import annotations

import typing as t
from dataclasses import dataclass

from ..._client.net.tls_loading import load_identity
from ..._core.tls.expiry import ExpiringCertificate, days_left
from ..._core.tls.renewal import IssuedCertificate, Requirement, reason_to_renew, reason_to_replace
from ..._core.tls.trust import CertificateIdentity
from ..._formats.bounded import MAX_DATA_BYTES, read_bytes
from ..._formats.pki.tls_files import CERTIFICATE, KEY, format_problem, required_blocks
from ..._formats.pki.x509 import Certificate, InvalidCertificate, read_certificate, read_certificates
from .digest import file_digest


@dataclass(frozen=True)
class CertificateSpec:
    """The requirements for the certificate at `path`: names, remaining validity, key (a path) and signing CA (PEM).

    They are ignored for a user-supplied certificate: `given` is its PEM, and `given_key` the SHA-256 of its key.
    """

    path: str
    names: t.Sequence[str] = ()
    renew_before_days: float = 30.0
    key: str = ""
    ca: str = ""
    given: str = ""
    given_key: str = ""
    key_type: str = ""


def checksum(path: str) -> str | None:
    """Returns the file's SHA-256, or None if it does not exist."""
    try:
        return file_digest(path, limit=MAX_DATA_BYTES)
    except FileNotFoundError:
        return None


def read_text_if_exists(path: str) -> str | None:
    """Returns the file's text without invalid UTF-8, or None if it does not exist."""
    try:
        return read_bytes(path).decode("utf-8", "ignore")
    except FileNotFoundError:
        return None


def parse_certificates(text: str | None) -> t.Sequence[Certificate]:
    """Returns the certificates in PEM text; empty if the text is missing or invalid."""
    try:
        return read_certificates((text or "").encode())
    except InvalidCertificate:
        return ()


def to_signed(certificate: Certificate) -> CertificateIdentity:
    """Returns the fields of a certificate that identify it and its issuer, for the checks of trust."""
    return CertificateIdentity(
        certificate.subject,
        certificate.issuer,
        certificate.key_identifier,
        certificate.authority_key_identifier,
        certificate.declares_ca,
        certificate.fingerprint,
        certificate.public_key,
        certificate.not_after,
    )


def to_issued(certificate: Certificate) -> IssuedCertificate:
    """Returns the fields of a certificate that the checks of validity and renewal read."""
    return IssuedCertificate(
        not_after=certificate.not_after,
        names=certificate.names,
        signed=to_signed(certificate),
        not_before=certificate.not_before,
        usages=certificate.usages,
        is_ca=certificate.is_ca,
        common_name=certificate.common_name,
        key_type=certificate.key_type,
    )


def expiring_in_file(name: str, path: str, within_days: float, now: float) -> list[ExpiringCertificate]:
    """Returns the file's certificates that expire within `within_days` of `now`; empty if it is missing or invalid.

    `name` labels the results with the host or member that has the file.
    """
    file_name = path.rpartition("/")[2]
    certificates = map(to_issued, parse_certificates(read_text_if_exists(path)))
    return [
        ExpiringCertificate(name, file_name, days_left(certificate, now), certificate.is_ca, certificate.common_name)
        for certificate in certificates
        if days_left(certificate, now) < within_days
    ]


def is_usable_key_pair(path: str, key: str, now: float) -> bool:
    """Returns whether the certificate is unexpired at `now` and etcd can load it with its key."""
    try:
        certificate = read_certificate(read_bytes(path))
    except (OSError, InvalidCertificate):
        return False
    return certificate.not_after > now and not key_pair_problem(path, key)


def why_certificate_is_due(wanted: CertificateSpec, now: float) -> str:
    """Returns why the certificate must be issued or replaced at `now`; empty if it meets the requirements."""
    path = wanted.path
    if wanted.given:
        return reason_to_replace(read_text_if_exists(path) == wanted.given, checksum(wanted.key) == wanted.given_key)
    try:
        certificate = read_certificate(read_bytes(path))
    except FileNotFoundError:
        return "it does not exist"
    except InvalidCertificate as problem:
        return str(problem)
    try:
        ca = to_signed(read_certificate(wanted.ca.encode("utf-8"))) if wanted.ca else None
    except InvalidCertificate as problem:
        return f"the signing CA cannot be read: {problem}"
    required = Requirement(wanted.names, wanted.renew_before_days, ca, wanted.key_type)
    return reason_to_renew(to_issued(certificate), required, now) or key_pair_problem(path, wanted.key)


def key_pair_problem(path: str, key: str) -> str:
    """Returns why etcd cannot load a certificate file with a key file; empty if it can, or if `key` is empty.

    For example, a run may have been killed between the replacement of the two files.
    """
    if not key:
        return ""
    import ssl  # pylint: disable=import-outside-toplevel  # slow to import

    try:
        blocks = []
        for file, kind in ((path, CERTIFICATE), (key, KEY)):
            data = read_bytes(file)
            problem = format_problem(data, kind)
            if problem:
                return f"{file} {problem}"
            blocks += required_blocks(data, kind)
        load_identity(ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER), blocks)
    except (OSError, ValueError):
        return f"{key} is not its key"
    return ""
