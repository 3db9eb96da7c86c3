# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Messages about certificates and CAs that expire soon."""

from __future__ import annotations

import math
import typing as t
from dataclasses import dataclass

from .renewal import SECONDS_PER_DAY, IssuedCertificate

_RECOVER_CA = "If it is a private CA of the role, run quorum.etcd.rotate_certificates."


@dataclass(frozen=True)
class ExpiringCertificate:
    """An expiring certificate, by host and file name. `days` is the whole days left, negative after expiry."""

    host: str
    file: str
    days: int
    is_ca: bool = False
    common_name: str = ""

    @property
    def is_expired_ca(self) -> bool:
        return self.is_ca and self.days < 0


def days_left(issued: IssuedCertificate, now: float) -> int:
    """Returns the whole days from `now` (seconds since the epoch) until a certificate expires; negative once it has."""
    return math.floor((issued.not_after - now) / SECONDS_PER_DAY)


def expiry_lines(expiring: t.Iterable[ExpiringCertificate], advice: str | None = None) -> tuple[str, ...]:
    """Returns one sentence per expiring certificate with all affected hosts, the earliest expiry first.

    `advice` follows each sentence. Without it, only an expired CA gets a next step.
    """
    hosts: dict[tuple[int, str, str], list[str]] = {}
    for certificate in expiring:
        next_step = advice or ""
        if advice is None and certificate.is_expired_ca:
            next_step = _RECOVER_CA
        hosts.setdefault((certificate.days, _describe_certificate(certificate), next_step), []).append(certificate.host)
    return tuple(
        f"{subject} on {', '.join(sorted(names))} {_describe_expiry(days)}. {next_step}".rstrip()
        for (days, subject, next_step), names in sorted(hosts.items())
    )


def _describe_certificate(certificate: ExpiringCertificate) -> str:
    if not certificate.is_ca:
        return f"The certificate {certificate.file}"
    if certificate.common_name:
        return f"The CA {certificate.common_name} in {certificate.file}"
    return f"A CA in {certificate.file}"


def _describe_expiry(days: int) -> str:
    if days < 0:
        return "has expired"
    if days == 0:
        return "expires in less than a day"
    if days == 1:
        return "expires in 1 day"
    return f"expires in {days} days"


def expiring_on(host_info: t.Mapping[str, t.Any]) -> t.Iterator[ExpiringCertificate]:
    """Extracts the expiring certificates from a host_info result."""
    for certificate in host_info["expiring"]:
        file = certificate["path"].rpartition("/")[2]
        yield ExpiringCertificate(
            host_info["host"]["name"], file, certificate["days"], certificate["ca"], certificate["common_name"]
        )
