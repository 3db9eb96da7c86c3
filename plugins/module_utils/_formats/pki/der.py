# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Splits DER, the binary encoding of certificates and keys, into its values."""

from __future__ import annotations

import typing as t

INTEGER = 0x02
BIT_STRING = 0x03
OCTET_STRING = 0x04
OID = 0x06
SEQUENCE = 0x30
FIRST_OPTIONAL = 0xA0
_LONG_FORM = 0x80

# A tag and its content.
Value = t.Tuple[int, bytes]


def values(content: bytes) -> list[Value]:
    """Returns the tag and content of each consecutive DER value. Raises IndexError or ValueError for invalid DER."""
    return [(content[tag], content[start:end]) for tag, start, end in _positions(content)]


def split(content: bytes) -> list[bytes]:
    """Splits consecutive DER values, and leaves each encoded. Raises IndexError or ValueError for invalid DER."""
    return [content[tag:end] for tag, _start, end in _positions(content)]


def fields(sequence: bytes) -> list[Value]:
    """Returns the values inside an encoded sequence; empty for invalid DER or another type."""
    try:
        return values(values(sequence)[0][1]) if sequence[0] == SEQUENCE else []
    except (IndexError, ValueError):
        return []


def _positions(content: bytes) -> t.Iterator[tuple[int, int, int]]:
    """Yields the offsets of each DER value's tag, and of the start and end of its content."""
    position = 0
    while position < len(content):
        # Zeros would otherwise be millions of empty values.
        if not content[position]:
            raise ValueError("a field has no tag")
        length = content[position + 1]
        start = position + 2
        if length & _LONG_FORM:
            size = length & ~_LONG_FORM
            length = int.from_bytes(content[start : start + size], "big")
            start = start + size
        if start + length > len(content):
            raise ValueError("a field is longer than its container")
        yield position, start, start + length
        position = start + length
