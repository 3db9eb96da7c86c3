# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reasons to renew a certificate: it expires soon, lacks a name or has the wrong key type, or its CA was replaced."""

from __future__ import annotations

import ipaddress
import typing as t
from dataclasses import dataclass

from .trust import CertificateIdentity

SECONDS_PER_DAY = 24 * 60 * 60


@dataclass(frozen=True)
class IssuedCertificate:
    """An issued certificate. Times are seconds since the epoch.

    `names` are DNS names and IP addresses, formatted as by Python's socket module. `usages` are the extended key
    usages, or None if unrestricted.
    """

    not_after: float
    names: frozenset[str]
    signed: CertificateIdentity
    not_before: float = 0.0
    usages: frozenset[str] | None = None
    is_ca: bool = False
    common_name: str = ""
    key_type: str = ""


@dataclass(frozen=True)
class Requirement:
    """The names, remaining validity, signing CA and key type that a certificate must have to need no renewal.

    Without `ca` or `key_type`, any is accepted.
    """

    names: t.Sequence[str] = ()
    renew_before_days: float = 30.0
    ca: CertificateIdentity | None = None
    key_type: str = ""


CA_REPLACED = "the CA that signed it has been replaced"


def reason_to_renew(issued: IssuedCertificate, required: Requirement, now: float) -> str:
    """Returns the most urgent reason to renew a certificate at `now` (seconds since the epoch); empty without one."""
    return next(_renewal_reasons(issued, required, now), "")


def _renewal_reasons(issued: IssuedCertificate, required: Requirement, now: float) -> t.Iterator[str]:
    """Yields each reason to renew a certificate, the most urgent first."""
    days = (issued.not_after - now) / SECONDS_PER_DAY
    if days <= 0:
        yield "it has expired"
    # Precedes the less urgent reasons, because it is used to detect an interrupted CA rotation.
    if required.ca is not None and not issued.signed.is_signed_by(required.ca):
        yield CA_REPLACED
    if days <= required.renew_before_days:
        yield f"it expires in {int(days)} days"
    missing = sorted({normalize_name(name) for name in required.names} - issued.names)
    if missing:
        yield f"it does not cover {', '.join(missing)}"
    if required.key_type not in ("", issued.key_type):
        yield f"cipher-suites needs an {required.key_type} key"


def reason_to_replace(has_given_certificate: bool, has_given_key: bool) -> str:
    """Returns the reason to install the certificate and key that the user provides; empty if the host has both.

    Nothing else is checked, not even expiry, because the user is responsible for renewing them.
    """
    if not has_given_certificate:
        return "a different certificate was provided"
    if not has_given_key:
        return "a different key was provided"
    return ""


def normalize_name(name: str) -> str:
    """Normalizes a name in a certificate: an IP address to its standard form, and a DNS name to lowercase."""
    try:
        return str(ipaddress.ip_address(name))
    except ValueError:
        return name.lower()
