# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Converts the variables that select the keys of a restore, and their revision."""

from __future__ import annotations

import re
import typing as t

from ..keys.patterns import EXCEPT, exact_pattern
from .converters import ConversionError, optional_text, parse_literal

_INVALID_PATTERNS = (
    'It must be a key pattern as text, such as "/orders/*", or a list of them, which may also have {"except": '
    "PATTERN}. To list the deleted keys, run quorum.etcd.restore_keys without the variable."
)


def key_patterns(value: t.Any) -> list[str]:
    """Converts a pattern for etcd keys, or a list of patterns and exceptions, to the list of a Selection."""
    if isinstance(value, str) and re.match(r"""\s*\[\s*["'\]]""", value):
        value = parse_literal(value.strip())
    included = []
    exceptions: list[str] = []
    for element in _as_list(value):
        if isinstance(element, t.Mapping) and list(element) == ["except"]:
            exceptions += map(_pattern, _as_list(element["except"]))
        else:
            included.append(_pattern(element))
    if not included:
        raise ConversionError(_INVALID_PATTERNS)
    return [*included, *(EXCEPT + pattern for pattern in exceptions)]


def _as_list(value: t.Any) -> list[t.Any]:
    # Keys may have commas and spaces, so text is neither split nor trimmed.
    return list(value) if isinstance(value, (list, tuple)) else [value]


def _pattern(value: t.Any) -> str:
    """Returns one pattern, in a spelling that cannot be taken for an exception. Raises ConversionError."""
    if not (isinstance(value, str) and value.strip()):
        raise ConversionError(_INVALID_PATTERNS)
    if value.startswith(EXCEPT):
        return exact_pattern(EXCEPT.encode()) + value[len(EXCEPT) :]
    return value


def revision(value: t.Any) -> str:
    """Converts etcd_cluster_restore_revision to a positive number without leading zeros, or to empty text."""
    text = optional_text(value)
    if text and not re.fullmatch("0*[1-9][0-9]{0,18}", text):
        raise ConversionError(
            "It must be a revision: a whole number from 1. quorum.etcd.restore_keys lists the deletions with theirs."
        )
    return text.lstrip("0")
