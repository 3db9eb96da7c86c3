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
class Expiring:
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
    """Whole days from `now` (seconds since the epoch) until a certificate expires, negative once it has."""
    return math.floor((issued.not_after - now) / SECONDS_PER_DAY)


def expiry_lines(found: t.Iterable[Expiring], advice: str | None = None) -> tuple[str, ...]:
    """One sentence per certificate with all affected hosts, the earliest expiry first.

    `advice` follows each sentence. Without it, only an expired CA gets a next step.
    """
    hosts: dict[tuple[int, str, str], list[str]] = {}
    for one in found:
        next_step = advice or ""
        if advice is None and one.is_expired_ca:
            next_step = _RECOVER_CA
        hosts.setdefault((one.days, _subject(one), next_step), []).append(one.host)
    return tuple(
        f"{subject} on {', '.join(sorted(names))} {_when(days)}. {next_step}".rstrip()
        for (days, subject, next_step), names in sorted(hosts.items())
    )


def _subject(one: Expiring) -> str:
    if not one.is_ca:
        return f"The certificate {one.file}"
    return f"The CA {one.common_name} in {one.file}" if one.common_name else f"A CA in {one.file}"


def _when(days: int) -> str:
    if days < 0:
        return "has expired"
    return f"expires in {'less than a day' if days == 0 else '1 day' if days == 1 else f'{days} days'}"


def expiring_on(found: t.Mapping[str, t.Any]) -> t.Iterator[Expiring]:
    """Extracts the expiring certificates from an etcd_host_info result."""
    for one in found["expiring"]:
        file = one["path"].rpartition("/")[2]
        yield Expiring(found["host"]["name"], file, one["days"], one["ca"], one["common_name"])
