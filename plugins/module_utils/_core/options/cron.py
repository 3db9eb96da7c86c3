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
_MONTHS = ("jan", "feb", "mar", "apr", "may", "jun", "jul", "aug", "sep", "oct", "nov", "dec")
_WEEKDAYS = ("sun", "mon", "tue", "wed", "thu", "fri", "sat")
_ITEM = re.compile(r"(?:\*|([0-9]{1,2})-([0-9]{1,2}))(?:/([1-9][0-9]?))?|([0-9]{1,2})")


def is_cron(text: str) -> bool:
    """A calendar expression has at most four fields, and only a timestamp follows its @."""
    return bool(re.match(r"\s*(@[A-Za-z]|[0-9*][0-9*,/-]*(\s+\S+){4})", text))


def as_calendar(text: str) -> str:
    """Empty if the expression is invalid, or if no single calendar expression is equivalent."""
    fields = text.lower().split()
    if len(fields) != 5:
        return _NICKNAMES.get(" ".join(fields), "")
    minute, hour, day, month, weekday = fields
    # If both are restricted, cron requires either one and systemd requires both.
    if "*" not in (day, weekday):
        return ""
    date = (_component(_numbered(month, _MONTHS, 1), 1, 12), _component(day, 1, 31))
    time = (_component(hour, 0, 23), _component(minute, 0, 59))
    days = sorted({number % 7 for number in _values(_numbered(weekday, _WEEKDAYS, 0), 0, 7)})
    if not all((*date, *time, days)):
        return ""
    names = "" if len(days) == len(_WEEKDAYS) else ",".join(_WEEKDAYS[number].title() for number in days)
    return f"{names} *-{'-'.join(date)} {':'.join(time)}:00".lstrip()


def _numbered(field: str, names: tuple[str, ...], first: int) -> str:
    return re.sub(rf"\b({'|'.join(names)})\b", lambda found: str(names.index(found[0]) + first), field)


def _values(field: str, lowest: int, highest: int) -> list[int]:
    """Empty for an invalid field."""
    values: set[int] = set()
    for item in field.split(","):
        found = _ITEM.fullmatch(item)
        if not found:
            return []
        start, end = int(found[1] or found[4] or lowest), int(found[2] or found[4] or highest)
        if not lowest <= start <= end <= highest:
            return []
        values.update(range(start, end + 1, int(found[3] or 1)))
    return sorted(values)


def _component(field: str, lowest: int, highest: int) -> str:
    values = _values(field, lowest, highest)
    if len(values) > highest - lowest:
        return "*"
    if len(values) > 1 and re.fullmatch(r"\*/[0-9]+", field):
        return f"{lowest:02}{field[1:]}"
    return ",".join(f"{value:02}" for value in values)
