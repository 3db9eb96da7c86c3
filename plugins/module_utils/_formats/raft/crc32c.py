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
        content = _fold(content, crc)
        crc = 0
    if len(content) > _SHORTEN_ABOVE_BYTES:
        content = _shorten(content, crc)
        crc = 0
    for byte in content:
        crc = table[(crc ^ byte) & 0xFF] ^ crc >> 8
    return crc ^ _ALL_ONES


def all_checksums_match(records: t.Iterable[tuple[bytes, int, int]]) -> bool:
    """Returns whether `crc32c(content, before) == after` for each such triple. Faster than a call for each."""
    # With both checksums mixed in, a valid record is a multiple of the polynomial, and so is a concatenation of them.
    multiples = []
    for content, before, after in records:
        with_checksum = content + (after ^ _ALL_ONES).to_bytes(4, "little")
        multiple = int.from_bytes(with_checksum, "little") ^ before ^ _ALL_ONES
        multiples.append(multiple.to_bytes(len(with_checksum), "little"))
    return crc32c(b"".join(multiples), _ALL_ONES) == _ALL_ONES


def _fold(content: bytes, register: int) -> bytes:
    """Returns shorter content whose CRC from a zero register equals that of `content` from `register`.

    This is a long division by a multiple of the CRC polynomial with only six terms, with a block of bytes as each
    digit.
    """
    block_size = 1 << (len(content) // (4 * _DEGREE)).bit_length() - 1
    end = len(content) - len(content) % block_size
    blocks = [int.from_bytes(content[start : start + block_size], "little") for start in range(0, end, block_size)]
    blocks[0] ^= register
    for number in range(len(blocks) - _DEGREE):
        for distance in _DISTANCES:
            blocks[number + distance] ^= blocks[number]
    return b"".join(block.to_bytes(block_size, "little") for block in blocks[-_DEGREE:]) + content[end:]


def _shorten(content: bytes, register: int) -> bytes:
    """Returns at most 40 bytes whose CRC from a zero register equals that of `content` from `register`.

    Like `_fold`, this divides by a sparse multiple of the CRC polynomial. It works on a single integer, which is faster
    for the size of a typical WAL entry.
    """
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
    """Returns the CRC lookup table, with an entry for each byte value."""
    return tuple(map(_table_entry, range(256)))


def _table_entry(crc: int) -> int:
    """Returns the entry of the CRC lookup table for a byte value."""
    for _bit in range(8):
        lowest_bit = crc & 1
        crc >>= 1
        if lowest_bit:
            crc ^= _POLYNOMIAL
    return crc
