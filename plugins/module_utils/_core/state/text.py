# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the content of a user's file into text."""

import json


def decode_text(data: bytes, errors: str = "strict") -> str:
    """Decodes UTF-8, UTF-16 or UTF-32, with or without a byte order mark. Raises UnicodeError."""
    return data.decode(json.detect_encoding(data), errors)


def decode_keys(data: bytes) -> str:
    """Decodes a file of keys or certificates, whose parts may differ in their encoding.

    Users join such files, and PowerShell appends UTF-16 to any file. Keys are ASCII, to which each encoding adds only
    NULs and a byte order mark.
    """
    return data.decode("utf-8", "ignore").replace("\0", "").replace("\ufeff", "")
