# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Parses the validity period, names and issuer of X.509 certificates, using only the standard library.

Managed nodes may have no certificate library, and Python's ssl module parses only the certificates of a connection.
Only the required fields are parsed (RFC 5280, 4.1). Signatures are not verified: that is up to the relying party.
"""

from __future__ import annotations

import calendar
import hashlib
import socket
import typing as t
from dataclasses import dataclass

from .algorithms import key_type, unsupported_key, unsupported_signature
from .der import Value, split, values
from .pem import PemError, certificates

_SUBJECT_KEY_IDENTIFIER = bytes((0x55, 0x1D, 0x0E))
_SUBJECT_ALT_NAME = bytes((0x55, 0x1D, 0x11))
_BASIC_CONSTRAINTS = bytes((0x55, 0x1D, 0x13))
_EXTENDED_KEY_USAGE = bytes((0x55, 0x1D, 0x25))
_COMMON_NAME = bytes((0x55, 0x04, 0x03))
_AUTHORITY_KEY_IDENTIFIER = bytes((0x55, 0x1D, 0x23))
_NEVER_CRITICAL = {
    _SUBJECT_KEY_IDENTIFIER: "subjectKeyIdentifier",
    _AUTHORITY_KEY_IDENTIFIER: "authorityKeyIdentifier",
    bytes.fromhex("2b06010505070101"): "authorityInfoAccess",
}
_VERSION, _EXTENSIONS = 0xA0, 0xA3
_UTC_TIME = 0x17
_BOOLEAN = 0x01
_DNS_NAME, _IP_ADDRESS = 0x82, 0x87
_KEY_IDENTIFIER = 0x80
# Extended key usages (RFC 5280, 4.2.1.12) with their OpenSSL names. Others are ignored.
_USAGES = {
    bytes((0x2B, 6, 1, 5, 5, 7, 3, 1)): "serverAuth",
    bytes((0x2B, 6, 1, 5, 5, 7, 3, 2)): "clientAuth",
    bytes((0x55, 0x1D, 0x25, 0)): "anyExtendedKeyUsage",
}


class InvalidCertificate(ValueError):
    """The data is not a valid certificate."""


@dataclass(frozen=True)
class Certificate:
    """A parsed X.509 certificate.

    `not_before` and `not_after` are seconds since the epoch. `names` are the DNS names and IP addresses, formatted as
    by Python's socket module.

    `fingerprint` (the SHA-256 of the certificate), `subject`, `issuer` and the key identifiers are hexadecimal. The
    subject and authority key identifiers are empty if absent (RFC 5280, 4.2.1.1 and 4.2.1.2).

    `usages` is None if usage is unrestricted. `declares_ca` is the CA flag of the basic constraints; an X.509 v1 root
    has no extensions and `is_ca` without it. The `unsupported` fields name algorithms that etcd lacks. `defect` is a
    flaw that OpenSSL tolerates and Go's parser rejects.
    """

    not_after: int
    names: frozenset[str]
    fingerprint: str = ""
    key_identifier: str = ""
    authority_key_identifier: str = ""
    subject: str = ""
    issuer: str = ""
    not_before: int = 0
    common_name: str = ""
    usages: frozenset[str] | None = None
    is_ca: bool = False
    first_alt_name: str = ""
    declares_ca: bool = False
    unsupported_key: str = ""
    unsupported_signature: str = ""
    public_key: str = ""
    defect: str = ""
    key_type: str = ""


def read_certificate(pem: bytes) -> Certificate:
    """The first certificate in a PEM file. Raises InvalidCertificate."""
    return read_certificates(pem)[0]


def read_certificates(pem: bytes) -> list[Certificate]:
    """All certificates in a PEM file, at least one. Raises InvalidCertificate."""
    try:
        return [read_der(split(block.content)[0]) for block in certificates(pem)]
    except PemError as error:
        raise InvalidCertificate(f"it {error}") from error


def read_der(content: bytes) -> Certificate:
    """Parses a DER-encoded certificate. Raises InvalidCertificate."""
    try:
        fields, is_v1 = _fields_of(content)
        extensions = dict(_extensions(fields))
        declares_ca = _is_ca(extensions.get(_BASIC_CONSTRAINTS, b""))
        return Certificate(
            not_before=_time(fields, 0),
            not_after=_time(fields, 1),
            first_alt_name=next(_alternative_names(extensions.get(_SUBJECT_ALT_NAME, b"")), ""),
            names=frozenset(_alternative_names(extensions.get(_SUBJECT_ALT_NAME, b""))),
            fingerprint=hashlib.sha256(content).hexdigest(),
            key_identifier=extensions.get(_SUBJECT_KEY_IDENTIFIER, b"").hex(),
            authority_key_identifier=_key_identifier(extensions.get(_AUTHORITY_KEY_IDENTIFIER, b"")).hex(),
            subject=fields[4][1].hex(),
            issuer=fields[2][1].hex(),
            common_name=_common_name(fields[4][1]),
            usages=_usages(extensions.get(_EXTENDED_KEY_USAGE)),
            is_ca=declares_ca or (is_v1 and fields[2] == fields[4]),
            declares_ca=declares_ca,
            unsupported_key=unsupported_key(values(fields[5][1])[0][1]),
            unsupported_signature=unsupported_signature(fields[1][1]),
            public_key=fields[5][1].hex(),
            key_type=key_type(values(fields[5][1])[0][1]),
            defect=next(_defects(fields), ""),
        )
    except (IndexError, ValueError) as error:
        raise InvalidCertificate(f"its certificate cannot be read ({error})") from error


def _fields_of(certificate: bytes) -> tuple[list[Value], bool]:
    """The fields of the signed part, without the optional version, and whether it is X.509 v1."""
    signed = values(values(certificate)[0][1])[0]
    fields = values(signed[1])
    return (fields[1:], False) if fields[0][0] == _VERSION else (fields, True)


def _time(fields: list[Value], which: int) -> int:
    # Serial number, algorithm, issuer, validity.
    tag, text = values(fields[3][1])[which]
    digits = text.decode("ascii").rstrip("Z")
    if tag == _UTC_TIME:
        digits = ("19" if digits[:2] >= "50" else "20") + digits
    return calendar.timegm((int(digits[:4]), *(int(digits[place : place + 2]) for place in range(4, 14, 2)), 0, 0, 0))


def _extensions(fields: list[Value]) -> t.Iterator[tuple[bytes, bytes]]:
    """Yields the OID and value of each extension."""
    for tag, content in fields:
        if tag != _EXTENSIONS:
            continue
        for extension in values(values(content)[0][1]):
            parts = values(extension[1])
            yield parts[0][1], values(parts[-1][1])[0][1]


def _defects(fields: list[Value]) -> t.Iterator[str]:
    """Go's crypto/x509/parser.go, as of Go 1.23."""
    if int.from_bytes(fields[0][1], "big", signed=True) < 0:
        yield "a negative serial number"
    listed = next((values(values(content)[0][1]) for tag, content in fields if tag == _EXTENSIONS), [])
    extensions = [values(content) for _tag, content in listed]
    if len({parts[0] for parts in extensions}) < len(extensions):
        yield "a duplicate extension"
    for (_tag, name), (tag, flag), *_value in extensions:
        if name in _NEVER_CRITICAL and tag == _BOOLEAN and any(flag):
            yield f"a critical {_NEVER_CRITICAL[name]} extension"


def _common_name(subject: bytes) -> str:
    for _set, attributes in values(subject):
        for _sequence, attribute in values(attributes):
            (_tag, name), (_form, text) = values(attribute)
            if name == _COMMON_NAME:
                return text.decode("utf-8", "replace")
    return ""


def _usages(extension: bytes | None) -> frozenset[str] | None:
    if extension is None:
        return None
    return frozenset(_USAGES[name] for _tag, name in values(extension) if name in _USAGES)


def _is_ca(extension: bytes) -> bool:
    return any(tag == _BOOLEAN and any(value) for tag, value in values(extension))


def _key_identifier(content: bytes) -> bytes:
    return next((value for tag, value in values(content) if tag == _KEY_IDENTIFIER), b"")


def _alternative_names(content: bytes) -> t.Iterator[str]:
    for tag, name in values(content):
        if tag == _DNS_NAME:
            yield name.decode("ascii").lower()
        elif tag == _IP_ADDRESS:
            yield socket.inet_ntop(socket.AF_INET if len(name) == 4 else socket.AF_INET6, name)
