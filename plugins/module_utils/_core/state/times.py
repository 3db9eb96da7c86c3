# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts between Unix times and ISO 8601."""

from __future__ import annotations

import re
from datetime import datetime, timedelta, timezone

_FIRST_YEAR = 1970
# Before Python 3.11, `datetime.fromisoformat` reads only what `isoformat` writes.
_TIME = re.compile(
    r"(?P<year>\d{4})-?(?P<month>\d\d)-?(?P<day>\d\d)[T ]"
    r"(?P<hour>[01]\d|2[0-3]):?(?P<minute>[0-5]\d)(?::?(?P<second>[0-5]\d(?:[.,]\d+)?))? ?"
    r"(?P<zone>Z|UTC|(?P<sign>[+-])(?P<zone_hours>[01]\d|2[0-3])(?::?(?P<zone_minutes>[0-5]\d))?)?",
    re.ASCII | re.IGNORECASE,
)


class MissingZone(ValueError):
    """The error for a date and time that has no time zone."""


def unix_time(text: str) -> float:
    """Converts an ISO 8601 date and time with a time zone to Unix time. Raises ValueError."""
    match = _TIME.fullmatch(text)
    if not match or int(match["year"]) < _FIRST_YEAR:
        raise ValueError("not a time")
    if not match["zone"]:
        raise MissingZone
    offset = timedelta(hours=int(match["zone_hours"] or 0), minutes=int(match["zone_minutes"] or 0))
    zone = timezone(-offset if match["sign"] == "-" else offset)
    year, month, day, hour, minute = map(int, match.group("year", "month", "day", "hour", "minute"))
    seconds = float((match["second"] or "0").replace(",", "."))
    return datetime(year, month, day, hour, minute, tzinfo=zone).timestamp() + seconds


def utc_text(seconds: float) -> str:
    """Formats a Unix time as 2027-01-02T03:04:05Z, with milliseconds if it has any."""
    moment = datetime.fromtimestamp(max(seconds, 0), tz=timezone.utc)
    fraction = f".{moment.microsecond // 1000:03}".rstrip("0").rstrip(".")
    return f"{moment:%Y-%m-%dT%H:%M:%S}{fraction}Z"
