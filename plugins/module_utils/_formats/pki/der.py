# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Splits DER, the binary encoding of certificates and keys, into its values."""

from __future__ import annotations

import typing as t

INTEGER, BIT_STRING, OCTET_STRING, OID, SEQUENCE, FIRST_OPTIONAL = 0x02, 0x03, 0x04, 0x06, 0x30, 0xA0
_LONG_FORM = 0x80

# A tag and its content.
Value = t.Tuple[int, bytes]


def values(content: bytes) -> list[Value]:
    """Raises IndexError or ValueError for invalid DER."""
    return [(content[tag], content[start:end]) for tag, start, end in _positions(content)]


def split(content: bytes) -> list[bytes]:
    """The values, still encoded. Raises IndexError or ValueError for invalid DER."""
    return [content[tag:end] for tag, _start, end in _positions(content)]


def fields(sequence: bytes) -> list[Value]:
    """The values inside an encoded sequence; empty for invalid DER."""
    try:
        tag, content = values(sequence)[0]
        return values(content) if tag == SEQUENCE else []
    except (IndexError, ValueError):
        return []


def _positions(content: bytes) -> t.Iterator[tuple[int, int, int]]:
    position = 0
    while position < len(content):
        length, start = content[position + 1], position + 2
        if length & _LONG_FORM:
            size = length & ~_LONG_FORM
            length, start = int.from_bytes(content[start : start + size], "big"), start + size
        if start + length > len(content):
            raise ValueError("a field is longer than its container")
        yield position, start, start + length
        position = start + length
