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
_VERSION = 0xA0
_EXTENSIONS = 0xA3
_UTC_TIME = 0x17
_BOOLEAN = 0x01
_DNS_NAME = 0x82
_IP_ADDRESS = 0x87
_KEY_IDENTIFIER = 0x80
# The positions of the fields in a certificate's signed part, after the optional version.
_SERIAL_NUMBER, _SIGNATURE_ALGORITHM, _ISSUER, _VALIDITY, _SUBJECT, _PUBLIC_KEY = range(6)
_NOT_BEFORE, _NOT_AFTER = range(2)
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
    """Parses the first certificate in a PEM file. Raises InvalidCertificate."""
    return read_certificates(pem)[0]


def read_certificates(pem: bytes) -> list[Certificate]:
    """Parses all certificates in a PEM file, at least one. Raises InvalidCertificate."""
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
            not_before=_validity_time(fields, _NOT_BEFORE),
            not_after=_validity_time(fields, _NOT_AFTER),
            first_alt_name=next(_alternative_names(extensions.get(_SUBJECT_ALT_NAME, b"")), ""),
            names=frozenset(_alternative_names(extensions.get(_SUBJECT_ALT_NAME, b""))),
            fingerprint=hashlib.sha256(content).hexdigest(),
            key_identifier=extensions.get(_SUBJECT_KEY_IDENTIFIER, b"").hex(),
            authority_key_identifier=_key_identifier(extensions.get(_AUTHORITY_KEY_IDENTIFIER, b"")).hex(),
            subject=fields[_SUBJECT][1].hex(),
            issuer=fields[_ISSUER][1].hex(),
            common_name=_common_name(fields[_SUBJECT][1]),
            usages=_usages(extensions.get(_EXTENDED_KEY_USAGE)),
            is_ca=declares_ca or (is_v1 and fields[_ISSUER] == fields[_SUBJECT]),
            declares_ca=declares_ca,
            unsupported_key=unsupported_key(_first_content(fields[_PUBLIC_KEY][1])),
            unsupported_signature=unsupported_signature(fields[_SIGNATURE_ALGORITHM][1]),
            public_key=fields[_PUBLIC_KEY][1].hex(),
            key_type=key_type(_first_content(fields[_PUBLIC_KEY][1])),
            defect=next(_defects(fields), ""),
        )
    except (IndexError, ValueError) as error:
        raise InvalidCertificate(f"its certificate cannot be read ({error})") from error


def _fields_of(certificate: bytes) -> tuple[list[Value], bool]:
    """Returns the fields of a certificate's signed part, without the optional version, and whether it is X.509 v1."""
    signed_part = _first_content(_first_content(certificate))
    fields = values(signed_part)
    first_tag, _content = fields[0]
    if first_tag == _VERSION:
        return fields[1:], False
    return fields, True


def _first_content(encoded: bytes) -> bytes:
    """Returns the content of the first DER value, without its tag and length."""
    _tag, content = values(encoded)[0]
    return content


def _validity_time(fields: list[Value], bound: int) -> int:
    """Returns a certificate's _NOT_BEFORE or _NOT_AFTER as a Unix time."""
    tag, text = values(fields[_VALIDITY][1])[bound]
    digits = text.decode("ascii").rstrip("Z")
    if tag == _UTC_TIME:
        century = "19" if digits[:2] >= "50" else "20"
        digits = century + digits
    year = int(digits[:4])
    month, day, hour, minute, second = (int(digits[place : place + 2]) for place in range(4, 14, 2))
    return calendar.timegm((year, month, day, hour, minute, second, 0, 0, 0))


def _extensions(fields: list[Value]) -> t.Iterator[tuple[bytes, bytes]]:
    """Yields the OID and value of each extension."""
    for tag, content in fields:
        if tag != _EXTENSIONS:
            continue
        for _sequence, extension in values(_first_content(content)):
            # An optional critical flag lies between the OID and the value.
            parts = [part for _tag, part in values(extension)]
            yield parts[0], _first_content(parts[-1])


def _defects(fields: list[Value]) -> t.Iterator[str]:
    """Yields the flaws for which Go rejects a certificate (crypto/x509/parser.go, as of Go 1.23)."""
    if int.from_bytes(fields[_SERIAL_NUMBER][1], "big", signed=True) < 0:
        yield "a negative serial number"
    extension_lists = [content for tag, content in fields if tag == _EXTENSIONS]
    if not extension_lists:
        return
    extensions = [values(content) for _tag, content in values(_first_content(extension_lists[0]))]
    if len({parts[0] for parts in extensions}) < len(extensions):
        yield "a duplicate extension"
    for (_tag, oid), (tag, critical_flag), *_value in extensions:
        if oid in _NEVER_CRITICAL and tag == _BOOLEAN and any(critical_flag):
            yield f"a critical {_NEVER_CRITICAL[oid]} extension"


def _common_name(subject: bytes) -> str:
    """Returns the first common name (CN) in a DER-encoded subject, or an empty string."""
    for _set, attributes in values(subject):
        for _sequence, attribute in values(attributes):
            (_tag, name), (_form, text) = values(attribute)
            if name == _COMMON_NAME:
                return text.decode("utf-8", "replace")
    return ""


def _usages(extension: bytes | None) -> frozenset[str] | None:
    """Returns the known usages in an extendedKeyUsage extension, or None without that extension."""
    if extension is None:
        return None
    return frozenset(_USAGES[name] for _tag, name in values(extension) if name in _USAGES)


def _is_ca(extension: bytes) -> bool:
    """Returns whether a basicConstraints extension has the CA flag."""
    return any(tag == _BOOLEAN and any(value) for tag, value in values(extension))


def _key_identifier(content: bytes) -> bytes:
    """Returns the key identifier in an authorityKeyIdentifier extension; empty if it has none."""
    for tag, value in values(content):
        if tag == _KEY_IDENTIFIER:
            return value
    return b""


def _alternative_names(content: bytes) -> t.Iterator[str]:
    """Yields the DNS names, in lowercase, and the IP addresses in a subjectAltName extension."""
    for tag, name in values(content):
        if tag == _DNS_NAME:
            yield name.decode("ascii").lower()
        elif tag == _IP_ADDRESS:
            family = socket.AF_INET if len(name) == 4 else socket.AF_INET6
            yield socket.inet_ntop(family, name)
