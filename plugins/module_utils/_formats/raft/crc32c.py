# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""CRC-32C (Castagnoli; RFC 3720, appendix B.4), which etcd's files use and zlib does not provide."""

from __future__ import annotations

import typing as t
from functools import lru_cache

_POLYNOMIAL = 0x82F63B78
_ALL_ONES = 0xFFFFFFFF
# The polynomial divides x^209 + x^144 + x^54 + x^39 + x^14 + 1, also with every exponent multiplied by a power of two.
_DEGREE = 209
_DISTANCES = tuple(_DEGREE - exponent for exponent in (144, 54, 39, 14, 0))
_FOLD_ABOVE_BYTES = 65536
_SHORTEN_ABOVE_BYTES = 128
_SHORTENED_BITS = 320


def crc32c(content: bytes, crc: int = 0) -> int:
    """Updates the running checksum `crc` with `content`."""
    table = _table()
    crc ^= _ALL_ONES
    while len(content) > _FOLD_ABOVE_BYTES:
        content, crc = _fold(content, crc), 0
    if len(content) > _SHORTEN_ABOVE_BYTES:
        content = _shorten(content, crc)
        crc = 0
    for byte in content:
        crc = table[(crc ^ byte) & 0xFF] ^ crc >> 8
    return crc ^ _ALL_ONES


def all_match(records: t.Iterable[tuple[bytes, int, int]]) -> bool:
    """Whether `crc32c(content, before) == after` for each (content, before, after). Faster than a call for each.

    With both checksums mixed in, a valid record is a multiple of the polynomial, and so is a concatenation of them.
    """
    multiples = b"".join(
        (int.from_bytes(content + (after ^ _ALL_ONES).to_bytes(4, "little"), "little") ^ before ^ _ALL_ONES).to_bytes(
            len(content) + 4, "little"
        )
        for content, before, after in records
    )
    return crc32c(multiples, _ALL_ONES) == _ALL_ONES


def _fold(content: bytes, register: int) -> bytes:
    """Shorter content with the same remainder: long division by the sparse multiple, with a block as each digit."""
    size = 1 << (len(content) // (4 * _DEGREE)).bit_length() - 1
    end = len(content) - len(content) % size
    blocks = [int.from_bytes(content[at : at + size], "little") for at in range(0, end, size)]
    blocks[0] ^= register
    for number in range(len(blocks) - _DEGREE):
        for distance in _DISTANCES:
            blocks[number + distance] ^= blocks[number]
    return b"".join(block.to_bytes(size, "little") for block in blocks[-_DEGREE:]) + content[end:]


def _shorten(content: bytes, register: int) -> bytes:
    """Does the same division as `_fold` on a single integer, which is faster for the size of a typical WAL entry."""
    number = int.from_bytes(content, "little") ^ register
    bits = 8 * len(content)
    while bits > _SHORTENED_BITS:
        # At least one byte must precede the remainder.
        scale = 1 << ((bits - 8) // _DEGREE).bit_length() - 1
        removed = min(_DISTANCES[0] * scale, bits - _DEGREE * scale) // 8 * 8
        head = number & (1 << removed) - 1
        number >>= removed
        for distance in _DISTANCES:
            number ^= head << distance * scale - removed
        bits -= removed
    return number.to_bytes(bits // 8, "little")


@lru_cache(maxsize=1)
def _table() -> tuple[int, ...]:
    return tuple(map(_table_entry, range(256)))


def _table_entry(crc: int) -> int:
    for _bit in range(8):
        crc = crc >> 1 ^ _POLYNOMIAL if crc & 1 else crc >> 1
    return crc
