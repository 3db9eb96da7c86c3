# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""HPACK header compression (RFC 7541), for a client that has disabled the dynamic table."""

from __future__ import annotations

import typing as t

# The static table entries that are needed to interpret a gRPC response (appendix A).
_STATIC_TABLE = {
    8: (":status", "200"),
    9: (":status", "204"),
    10: (":status", "206"),
    11: (":status", "304"),
    12: (":status", "400"),
    13: (":status", "404"),
    14: (":status", "500"),
    31: ("content-type", ""),
}
# Huffman symbols by code length in bits; codes of one length are consecutive (appendix B). Longer codes are omitted,
# because gRPC escapes those characters in headers.
_SYMBOLS = {
    5: "012aceiost",
    6: " %-./3456789=A_bdfghlmnpru",
    7: ":BCDEFGHIJKLMNOPQRSTUVWYjkqvwxyz",
    8: "&*,;XZ",
    10: '!"()?',
    11: "'+|",
    12: "#>",
    13: "\0$@[]~",
    14: "^}",
    15: "<`{",
}
_MAX_CODE_BITS = max(_SYMBOLS)

# The leading bits that identify the representation of a header field (section 6).
_INDEXED = 0x80
_LITERAL_WITH_INDEXING = 0x40
_TABLE_SIZE_UPDATE = 0x20
_TABLE_SIZE_UPDATE_MASK = 0xE0


class BadHeaders(ValueError):
    """The header block is malformed."""


def encode(headers: t.Iterable[tuple[str, str]]) -> bytes:
    """Encodes each header as a literal, without Huffman coding."""
    return b"".join(b"\0" + _encode_string(name) + _encode_string(value) for name, value in headers)


def decode(block: bytes) -> dict[str, str]:
    """Decodes an HPACK header block. Raises BadHeaders.

    A header that refers to a table entry that this client does not know gets the entry's index as its name.
    """
    headers = {}
    position = 0
    try:
        while position < len(block):
            first_byte = block[position]
            if first_byte & _INDEXED:
                index, position = _decode_integer(block, position, bits=7)
                name, value = _STATIC_TABLE.get(index, (str(index), ""))
            elif first_byte & _TABLE_SIZE_UPDATE_MASK == _TABLE_SIZE_UPDATE:
                _size, position = _decode_integer(block, position, bits=5)
                continue
            else:
                index_bits = 6 if first_byte & _LITERAL_WITH_INDEXING else 4
                index, position = _decode_integer(block, position, index_bits)
                if index:
                    name = _STATIC_TABLE.get(index, (str(index), ""))[0]
                else:
                    name, position = _decode_string(block, position)
                value, position = _decode_string(block, position)
            headers[name] = value
    except IndexError as error:
        raise BadHeaders("the header block is truncated") from error
    return headers


def _encode_string(text: str) -> bytes:
    content = text.encode("latin-1")
    return _encode_length(len(content)) + content


def _encode_length(value: int) -> bytes:
    """Encodes a string's length as an HPACK integer with a 7-bit prefix (RFC 7541, section 5.1)."""
    if value < 0x7F:
        return bytes((value,))
    encoded = bytearray((0x7F,))
    value -= 0x7F
    while value > 0x7F:
        encoded.append(value & 0x7F | 0x80)
        value >>= 7
    encoded.append(value)
    return bytes(encoded)


def _decode_integer(block: bytes, position: int, bits: int) -> tuple[int, int]:
    """Decodes an HPACK integer with a prefix of `bits` bits. Returns the value and the position after it."""
    mask = (1 << bits) - 1
    value = block[position] & mask
    position += 1
    if value < mask:
        return value, position
    for shift in range(0, 35, 7):
        byte = block[position]
        position += 1
        value += (byte & 0x7F) << shift
        if byte < 0x80:
            return value, position
    raise BadHeaders("an integer exceeds 5 bytes")


def _decode_string(block: bytes, position: int) -> tuple[str, int]:
    """Decodes an HPACK string literal. Returns the text and the position after it."""
    is_huffman = block[position] & 0x80
    size, start = _decode_integer(block, position, 7)
    content = block[start : start + size]
    if len(content) < size:
        raise BadHeaders("the header block is truncated")
    text = _decode_huffman(content) if is_huffman else content.decode("latin-1")
    return text, start + size


def _decode_huffman(content: bytes) -> str:
    """Decodes a Huffman string, and truncates it at the first code that is not in the table."""
    text = []
    code = 0
    length = 0
    # The lowest code that has `length` bits. The other codes of that length follow consecutively.
    first_code = 0
    for bit in _bits(content):
        code = code << 1 | bit
        length += 1
        first_code <<= 1
        symbols = _SYMBOLS.get(length, "")
        if code - first_code < len(symbols):
            text.append(symbols[code - first_code])
            code = 0
            length = 0
            first_code = 0
        elif length < _MAX_CODE_BITS:
            first_code += len(symbols)
        else:
            break
    return "".join(text)


def _bits(content: bytes) -> t.Iterator[int]:
    """Yields the bits of each byte, the most significant first."""
    for byte in content:
        for shift in range(7, -1, -1):
            yield byte >> shift & 1
