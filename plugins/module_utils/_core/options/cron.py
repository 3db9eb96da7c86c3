# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Recognizes cron expressions, and converts them to systemd calendar expressions."""

from __future__ import annotations

import re

_NICKNAMES = {
    **{f"@{name}": name for name in ("hourly", "daily", "monthly", "yearly", "annually")},
    "@midnight": "daily",
    # systemd's `weekly` is on Monday.
    "@weekly": "Sun *-*-* 00:00:00",
}
_FIELD_COUNT = 5
_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_WEEKDAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")
_RANGE_OR_NUMBER = re.compile(r"(?:\*|([0-9]{1,2})-([0-9]{1,2}))(?:/([1-9][0-9]?))?|([0-9]{1,2})")


def is_cron(text: str) -> bool:
    """Returns whether a schedule looks like a cron expression rather than a systemd calendar expression."""
    # A calendar expression has at most four fields, and only a timestamp follows its @.
    return bool(re.match(r"\s*(@[A-Za-z]|[0-9*][0-9*,/-]*(\s+\S+){4})", text))


def as_calendar(text: str) -> str:
    """Converts a cron expression to a systemd calendar expression; empty if invalid or without a single equivalent."""
    fields = text.lower().split()
    if len(fields) != _FIELD_COUNT:
        return _NICKNAMES.get(" ".join(fields), "")
    minute, hour, day, month, weekday = fields
    # If both are restricted, cron requires either one and systemd requires both.
    if "*" not in (day, weekday):
        return ""
    months = _calendar_component(_names_to_numbers(month, _MONTHS, first=1), lowest=1, highest=12)
    days = _calendar_component(day, lowest=1, highest=31)
    hours = _calendar_component(hour, lowest=0, highest=23)
    minutes = _calendar_component(minute, lowest=0, highest=59)
    # In cron, Sunday is both 0 and 7.
    weekday_numbers = _field_values(_names_to_numbers(weekday, _WEEKDAYS, first=0), lowest=0, highest=7)
    weekdays = sorted({number % len(_WEEKDAYS) for number in weekday_numbers})
    if not all((months, days, hours, minutes, weekdays)):
        return ""
    date_and_time = f"*-{months}-{days} {hours}:{minutes}:00"
    if len(weekdays) == len(_WEEKDAYS):
        return date_and_time
    weekday_names = ",".join(_WEEKDAYS[number].title() for number in weekdays)
    return f"{weekday_names} {date_and_time}"


def _names_to_numbers(field: str, names: tuple[str, ...], first: int) -> str:
    """Replaces the names of months or weekdays in a cron field with their numbers, which start at `first`."""
    return re.sub(rf"\b({'|'.join(names)})\b", lambda match: str(names.index(match[0]) + first), field)


def _field_values(field: str, lowest: int, highest: int) -> list[int]:
    """Returns the numbers that a cron field such as `1,10-20/5` selects, in order; empty if the field is invalid."""
    values: set[int] = set()
    for part in field.split(","):
        match = _RANGE_OR_NUMBER.fullmatch(part)
        if not match:
            return []
        range_start, range_end, step, number = match.groups()
        start = int(range_start or number or lowest)
        end = int(range_end or number or highest)
        if not lowest <= start <= end <= highest:
            return []
        values.update(range(start, end + 1, int(step or 1)))
    return sorted(values)


def _calendar_component(field: str, lowest: int, highest: int) -> str:
    """Converts a cron field to systemd's syntax: `*`, `START/STEP` or a list. Empty if the field is invalid."""
    values = _field_values(field, lowest, highest)
    if len(values) > highest - lowest:
        return "*"
    if len(values) > 1 and re.fullmatch(r"\*/[0-9]+", field):
        return f"{lowest:02}{field[1:]}"
    return ",".join(f"{value:02}" for value in values)
