# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns the content of a user's file into text."""

import json


def decode_text(data: bytes, errors: str = "ignore") -> str:
    """Decodes UTF-8, UTF-16 or UTF-32, with or without a byte order mark.

    By default, invalid bytes are dropped: keys and checksums are ASCII, and only their comments are not.
    """
    return data.decode(json.detect_encoding(data), errors)
