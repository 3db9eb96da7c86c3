# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""The headers of HTTP/2 (RFC 7541), for a client that has told the server to remember none."""

from __future__ import annotations

import typing as t

# Of the names and values that have a number, those that an answer of gRPC is judged by (appendix A).
_NUMBERED = {
    8: (":status", "200"),
    9: (":status", "204"),
    10: (":status", "206"),
    11: (":status", "304"),
    12: (":status", "400"),
    13: (":status", "404"),
    14: (":status", "500"),
    31: ("content-type", ""),
}
# Huffman codes by their length in bits; within a length they count up (appendix B). The longer ones stand for what is
# in no header of gRPC, which escapes it.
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
_LONGEST_CODE = max(_SYMBOLS)


class BadHeaders(ValueError):
    """The bytes are not headers."""


def encode(headers: t.Iterable[tuple[str, str]]) -> bytes:
    """Each as it is, without a code."""
    return b"".join(b"\0" + _text(name) + _text(value) for name, value in headers)


def decode(block: bytes) -> dict[str, str]:
    """Names and values; those that do not matter have numbers for names. Raises BadHeaders."""
    headers = {}
    position = 0
    try:
        while position < len(block):
            first = block[position]
            if first & 0x80:
                number, position = _number(block, position, 7)
                name, value = _NUMBERED.get(number, (str(number), ""))
            elif first & 0xE0 == 0x20:
                _size, position = _number(block, position, 5)
                continue
            else:
                number, position = _number(block, position, 6 if first & 0x40 else 4)
                if number:
                    name = _NUMBERED.get(number, (str(number), ""))[0]
                else:
                    name, position = _string(block, position)
                value, position = _string(block, position)
            headers[name] = value
    except IndexError as error:
        raise BadHeaders("the header block is truncated") from error
    return headers


def _text(text: str) -> bytes:
    content = text.encode("latin-1")
    return _length(len(content)) + content


def _length(value: int) -> bytes:
    if value < 0x7F:
        return bytes((value,))
    encoded, value = bytearray((0x7F,)), value - 0x7F
    while value > 0x7F:
        encoded.append(value & 0x7F | 0x80)
        value >>= 7
    encoded.append(value)
    return bytes(encoded)


def _number(block: bytes, position: int, bits: int) -> tuple[int, int]:
    """A number that begins in the last bits of a byte, and where the next thing begins."""
    most = (1 << bits) - 1
    value = block[position] & most
    position += 1
    if value < most:
        return value, position
    for shift in range(0, 35, 7):
        byte = block[position]
        position += 1
        value += (byte & 0x7F) << shift
        if byte < 0x80:
            return value, position
    raise BadHeaders("an integer exceeds 5 bytes")


def _string(block: bytes, position: int) -> tuple[str, int]:
    is_coded = block[position] & 0x80
    size, start = _number(block, position, 7)
    content = block[start : start + size]
    if len(content) < size:
        raise BadHeaders("the header block is truncated")
    return _decoded(content) if is_coded else content.decode("latin-1"), start + size


def _decoded(content: bytes) -> str:
    """What is written in the Huffman code; what has a long code is left out, with all that follows."""
    text = []
    code = length = first = 0
    for bit in (byte >> shift & 1 for byte in content for shift in range(7, -1, -1)):
        code, length, first = code << 1 | bit, length + 1, first << 1
        symbols = _SYMBOLS.get(length, "")
        if code - first < len(symbols):
            text.append(symbols[code - first])
            code = length = first = 0
        elif length < _LONGEST_CODE:
            first += len(symbols)
        else:
            break
    return "".join(text)
