# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
r"""Key patterns, and keys and ranges as text.

In a pattern, `*` matches any bytes. `\*`, `\\` and `\xHH` stand for one byte each. Any other backslash is itself.
"""

from __future__ import annotations

import re
import typing as t

# As the end of a range, it includes all later keys.
TO_THE_END = b"\0"
_TOKEN = re.compile(rb"\\x[0-9a-fA-F]{2}|\\[*\\]|.", re.DOTALL)
# Clients choose the keys. No other byte may reach a terminal, a shell or Ansible's templates in a printed command.
_UNSAFE = re.compile(rb"[^A-Za-z0-9/_.:@+~-]")
_MAX_KEY_CHARS = 40


class Pattern:
    def __init__(self, text: str) -> None:
        self.text = text
        # The literal bytes before, between and after the wildcards.
        self._parts = [b""]
        for token in _TOKEN.findall(text.encode("utf-8", "surrogateescape")):
            if token == b"*":
                self._parts.append(b"")
            elif token.startswith(rb"\x"):
                self._parts[-1] += bytes([int(token[2:], 16)])
            else:
                self._parts[-1] += token[-1:]

    def matches(self, key: bytes) -> bool:
        """Matches without backtracking, unlike a regular expression."""
        first = self._parts[0]
        if len(self._parts) == 1:
            return key == first
        if not key.startswith(first):
            return False
        position = len(first)
        for part in self._parts[1:-1]:
            found = key.find(part, position)
            if found < 0:
                return False
            position = found + len(part)
        return key[position:].endswith(self._parts[-1])

    def may_overlap(self, key: bytes, range_end: bytes) -> bool:
        """Whether a key in the range can match. Only the bytes before the first wildcard are compared with a range."""
        if not range_end:
            return self.matches(key)
        first = self._parts[0]
        if range_end != TO_THE_END and range_end <= max(first, key):
            return False
        return key <= first or (len(self._parts) > 1 and key.startswith(first))


class Selection:
    """Any number of patterns. Without one, no key is selected."""

    def __init__(self, patterns: t.Iterable[str]) -> None:
        self.patterns = list(map(Pattern, patterns))

    def matches(self, key: bytes) -> bool:
        return any(pattern.matches(key) for pattern in self.patterns)

    def may_overlap(self, key: bytes, range_end: bytes) -> bool:
        return any(pattern.may_overlap(key, range_end) for pattern in self.patterns)


def escaped(key: bytes) -> str:
    """Returns the pattern that matches only this key."""
    return _UNSAFE.sub(lambda match: rb"\x%02x" % match[0][0], key).decode()


def prefix_end(prefix: bytes) -> bytes:
    stem = prefix.rstrip(b"\xff")
    return stem[:-1] + bytes([stem[-1] + 1]) if stem else TO_THE_END


def covering_prefix(key: bytes, range_end: bytes) -> bytes:
    """Returns the longest prefix that all keys in the range have."""
    if range_end == TO_THE_END:
        return b""
    size = len(_common_prefix(key, range_end))
    return key if range_end == prefix_end(key) else key[:size]


def _common_prefix(first: bytes, second: bytes) -> bytes:
    for position, (byte, other) in enumerate(zip(first, second)):
        if byte != other:
            return first[:position]
    return min(first, second)


def range_text(key: bytes, range_end: bytes) -> str:
    """Describes a key range in the words of etcdctl's options."""
    if range_end == TO_THE_END:
        return "all keys" if key in (b"", b"\0") else f"from {printable(key)}"
    if range_end == prefix_end(key):
        return f"prefix {printable(key)}"
    return f"{printable(key)} to {printable(range_end)}" if range_end else printable(key)


def printable(content: bytes) -> str:
    """Returns a key as a readable pattern that selects it, unless it is so long that it is shortened."""
    text = _without_controls(re.sub(rb"[*\\]", rb"\\\g<0>", content))
    return text if len(text) <= 2 * _MAX_KEY_CHARS else f"{text[:_MAX_KEY_CHARS]}...{text[-_MAX_KEY_CHARS:]}"


def patterns_text(patterns: t.Iterable[str]) -> str:
    return _without_controls(", ".join(patterns).encode("utf-8", "surrogateescape"))


def _without_controls(content: bytes) -> str:
    text = content.decode("utf-8", "backslashreplace")
    return "".join(character if character.isprintable() else escaped(character.encode()) for character in text)
