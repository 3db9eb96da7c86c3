# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts etcd_cluster_restore_until.

This is not in `converters`, because every module imports that file, and none needs to parse times.
"""

from __future__ import annotations

import re
import typing as t

from ..state.times import MissingZone, unix_time, utc_text
from .converters import ConversionError, optional_text

# The name of a backup has no colons.
_IN_FILE_NAME = re.compile(r"t(\d\d)-(\d\d)-(\d\d)")


def log_position(value: t.Any) -> str:
    """Converts etcd_cluster_restore_until to a Raft index without leading zeros, `end`, a UTC time, or empty text."""
    word = optional_text(value).lower()
    if word in ("", "end"):
        return word
    if re.fullmatch("[0-9]{1,20}", word):
        return str(int(word))
    try:
        return utc_text(unix_time(_IN_FILE_NAME.sub(r"t\1:\2:\3", word)))
    except MissingZone:
        raise ConversionError("The time has no zone. Add Z for UTC, or an offset such as +01:00.") from None
    except ValueError:
        raise ConversionError(
            "It must be a Raft index, end, or a time with a zone, such as 2027-01-02T09:30:00Z. With end and --check, "
            "the plan lists the deletions."
        ) from None
