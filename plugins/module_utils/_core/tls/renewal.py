# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Reasons to renew a certificate: it expires soon, lacks a name or has the wrong key type, or its CA was replaced."""

from __future__ import annotations

import ipaddress
import typing as t
from dataclasses import dataclass

from .trust import Signed

SECONDS_PER_DAY = 24 * 60 * 60


@dataclass(frozen=True)
class IssuedCertificate:
    """An issued certificate. Times are seconds since the epoch.

    `names` are DNS names and IP addresses, formatted as by Python's socket module. `usages` are the extended key
    usages, or None if unrestricted.
    """

    not_after: float
    names: frozenset[str]
    signed: Signed
    not_before: float = 0.0
    usages: frozenset[str] | None = None
    is_ca: bool = False
    common_name: str = ""
    key_type: str = ""


@dataclass(frozen=True)
class Requirement:
    """The required names, remaining validity, signing CA and key type. Without the last two, any is accepted."""

    names: tuple[str, ...] = ()
    renew_before_days: float = 30.0
    ca: Signed | None = None
    key_type: str = ""


CA_REPLACED = "the CA that signed it has been replaced"


def reason_to_renew(issued: IssuedCertificate, required: Requirement, now: float) -> str:
    """The first reason, at the time `now` in seconds since the epoch; empty if there is none."""
    return next((reason for reason in _reasons(issued, required, now) if reason), "")


def _reasons(issued: IssuedCertificate, required: Requirement, now: float) -> t.Iterator[str]:
    days = (issued.not_after - now) / SECONDS_PER_DAY
    if days <= 0:
        yield "it has expired"
    # Precedes the less urgent reasons, because it is used to detect an interrupted CA rotation.
    if required.ca is not None and not issued.signed.is_signed_by(required.ca):
        yield CA_REPLACED
    if days <= required.renew_before_days:
        yield f"it expires in {int(days)} days"
    missing = sorted({comparable(name) for name in required.names} - issued.names)
    if missing:
        yield f"it does not cover {', '.join(missing)}"
    if required.key_type not in ("", issued.key_type):
        yield f"cipher-suites needs an {required.key_type} key"


def reason_to_replace(has_given_certificate: bool, has_given_key: bool) -> str:
    """The reason to install user-provided files; empty if they are installed.

    Nothing else is checked, not even expiry, because the user is responsible for renewing them.
    """
    if not has_given_certificate:
        return "a different certificate was provided"
    return "" if has_given_key else "a different key was provided"


def comparable(name: str) -> str:
    try:
        return str(ipaddress.ip_address(name))
    except ValueError:
        return name.lower()
