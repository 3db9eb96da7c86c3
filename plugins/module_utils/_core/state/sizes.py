# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Formats and parses sizes, and states how long work on a database may take."""

from __future__ import annotations

import re

# The assumed throughput of a slow disk or network, for work whose progress cannot be observed.
SLOWEST_BYTES_PER_SECOND = 10 << 20

_UNITS = ("B", "kB", "MB", "GB", "TB")


def size_text(number: int) -> str:
    """Formats a byte count as at most four characters and a decimal unit."""
    size = float(number)
    unit = 0
    # The limits are the values that would be rounded up to 1000 and to 100.0.
    while size >= 999.5 and unit < len(_UNITS) - 1:
        size /= 1000
        unit += 1
    digits = 0 if unit == 0 or size >= 99.95 else 1
    return f"{size:.{digits}f} {_UNITS[unit]}"


def parse_size(text: str) -> int | None:
    """Returns the number of bytes in a size such as `8GiB`, `8Gi` or `500 MB`.

    Returns None for other text, including `8G`, which could be decimal or binary.
    """
    match = re.fullmatch(r"([0-9]+(?:[.][0-9]+)?) *(?:b|([kmgt])(ib?|b))", text.lower())
    if not match:
        return None
    number, unit_prefix, unit_suffix = match.groups()
    unit_bytes = 1
    if unit_prefix:
        base = 1000 if unit_suffix == "b" else 1024
        unit_bytes = base ** ("kmgt".index(unit_prefix) + 1)
    whole, _point, decimals = number.partition(".")
    return int(int(whole + decimals) * unit_bytes // 10 ** len(decimals))
