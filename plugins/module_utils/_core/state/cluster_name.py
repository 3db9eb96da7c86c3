# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Compares cluster names, whose accents may be composed or decomposed.

A name is stored as the inventory spells it, because cluster tokens and file names are derived from it.
"""

from __future__ import annotations

import unicodedata


def composed_name(name: str) -> str:
    """Returns the name with its accents composed (Unicode form NFC)."""
    return unicodedata.normalize("NFC", name)


def is_same_name(name: str, other_name: str) -> bool:
    return composed_name(name) == composed_name(other_name)


def unicode_spellings(name: str) -> list[str]:
    """Returns the name as given, followed by its composed and decomposed Unicode forms if they differ."""
    return list(dict.fromkeys((name, composed_name(name), unicodedata.normalize("NFD", name))))
