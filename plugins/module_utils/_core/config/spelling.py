# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Spelling suggestions for error messages."""

from __future__ import annotations

import difflib
import typing as t

_MIN_SIMILARITY = 0.7


def closest_match(word: str, words: t.Iterable[str]) -> str:
    """Returns the one of `words` that is most similar to `word`, ignoring case; empty if none is similar."""
    by_lower = {candidate.lower(): candidate for candidate in words}
    matches = difflib.get_close_matches(word.lower(), list(by_lower), n=1, cutoff=_MIN_SIMILARITY)
    return by_lower[matches[0]] if matches else ""
