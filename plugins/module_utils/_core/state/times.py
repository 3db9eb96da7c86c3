# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts between Unix times and ISO 8601. The core cannot import `datetime`, which reads the clock."""

from __future__ import annotations

import re

_SECONDS_PER_DAY = 86400
_FIRST_YEAR = 1970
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
    if not match:
        raise ValueError("not a time")
    if not match["zone"]:
        raise MissingZone
    days = _days_since_epoch(int(match["year"]), int(match["month"]), int(match["day"]))
    offset = 60 * int(match["zone_hours"] or 0) + int(match["zone_minutes"] or 0)
    if match["sign"] == "-":
        offset = -offset
    minutes = 60 * int(match["hour"]) + int(match["minute"]) - offset
    seconds = float((match["second"] or "0").replace(",", "."))
    return days * _SECONDS_PER_DAY + minutes * 60 + seconds


def utc_text(seconds: float) -> str:
    """Formats a Unix time as 2027-01-02T03:04:05Z, with milliseconds if it has any."""
    whole, microseconds = divmod(round(max(seconds, 0) * 1e6), 1_000_000)
    days, rest = divmod(whole, _SECONDS_PER_DAY)
    fraction = f".{microseconds // 1000:03}".rstrip("0").rstrip(".")
    return f"{_date_text(days)}T{rest // 3600:02}:{rest // 60 % 60:02}:{rest % 60:02}{fraction}Z"


def _month_lengths(year: int) -> tuple[int, ...]:
    is_leap_year = year % 4 == 0 and (year % 100 != 0 or year % 400 == 0)
    february = 29 if is_leap_year else 28
    return 31, february, 31, 30, 31, 30, 31, 31, 30, 31, 30, 31


def _days_since_epoch(year: int, month: int, day: int) -> int:
    lengths = _month_lengths(year)
    if not (year >= _FIRST_YEAR and 1 <= month <= len(lengths) and 1 <= day <= lengths[month - 1]):
        raise ValueError("no such date")
    earlier_years = sum(sum(_month_lengths(earlier)) for earlier in range(_FIRST_YEAR, year))
    return earlier_years + sum(lengths[: month - 1]) + day - 1


def _date_text(days: int) -> str:
    """Formats a number of days since the Unix epoch as YYYY-MM-DD."""
    year = _FIRST_YEAR
    while True:
        for month, length in enumerate(_month_lengths(year), 1):
            if days < length:
                return f"{year}-{month:02}-{days + 1:02}"
            days -= length
        year += 1
