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
    """A pattern for whole keys, in which `*` matches any bytes."""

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
        """Returns whether the whole key matches. Unlike a regular expression, this never backtracks."""
        prefix = self._parts[0]
        if len(self._parts) == 1:
            return key == prefix
        if not key.startswith(prefix):
            return False
        position = len(prefix)
        for part in self._parts[1:-1]:
            part_start = key.find(part, position)
            if part_start < 0:
                return False
            position = part_start + len(part)
        return key[position:].endswith(self._parts[-1])

    def may_overlap(self, key: bytes, range_end: bytes) -> bool:
        """Returns whether a key or range can match. For a range, only the bytes before the first wildcard count."""
        if not range_end:
            return self.matches(key)
        prefix = self._parts[0]
        if range_end != TO_THE_END and range_end <= max(prefix, key):
            return False
        return key <= prefix or (len(self._parts) > 1 and key.startswith(prefix))


class Selection:
    """The keys that match any of several patterns. Without patterns, no key is selected."""

    def __init__(self, patterns: t.Iterable[str]) -> None:
        self.patterns = list(map(Pattern, patterns))

    def matches(self, key: bytes) -> bool:
        return any(pattern.matches(key) for pattern in self.patterns)

    def may_overlap(self, key: bytes, range_end: bytes) -> bool:
        return any(pattern.may_overlap(key, range_end) for pattern in self.patterns)


def exact_pattern(key: bytes) -> str:
    """Returns the pattern that matches only this key."""
    return _UNSAFE.sub(lambda match: rb"\x%02x" % match[0][0], key).decode()


def prefix_end(prefix: bytes) -> bytes:
    """Returns the `range_end` that selects all keys with this prefix."""
    stem = prefix.rstrip(b"\xff")
    if not stem:
        return TO_THE_END
    return stem[:-1] + bytes([stem[-1] + 1])


def covering_prefix(key: bytes, range_end: bytes) -> bytes:
    """Returns the longest prefix that all keys in the range have."""
    if range_end == TO_THE_END:
        return b""
    if range_end == prefix_end(key):
        return key
    return _common_prefix(key, range_end)


def _common_prefix(first: bytes, second: bytes) -> bytes:
    for position, (first_byte, second_byte) in enumerate(zip(first, second)):
        if first_byte != second_byte:
            return first[:position]
    return min(first, second)


def range_text(key: bytes, range_end: bytes) -> str:
    """Describes a key range in the words of etcdctl's options."""
    if range_end == TO_THE_END:
        if key in (b"", b"\0"):
            return "all keys"
        return f"from {printable(key)}"
    if range_end == prefix_end(key):
        return f"prefix {printable(key)}"
    if range_end:
        return f"{printable(key)} to {printable(range_end)}"
    return printable(key)


def printable(content: bytes) -> str:
    """Returns a key as a readable pattern that selects it, unless it is so long that it is shortened."""
    text = _without_controls(re.sub(rb"[*\\]", rb"\\\g<0>", content))
    if len(text) <= 2 * _MAX_KEY_CHARS:
        return text
    return f"{text[:_MAX_KEY_CHARS]}...{text[-_MAX_KEY_CHARS:]}"


def patterns_text(patterns: t.Iterable[str]) -> str:
    return _without_controls(", ".join(patterns).encode("utf-8", "surrogateescape"))


def _without_controls(content: bytes) -> str:
    """Decodes UTF-8, with hexadecimal escapes for invalid bytes and unprintable characters."""
    text = content.decode("utf-8", "backslashreplace")
    return "".join(character if character.isprintable() else exact_pattern(character.encode()) for character in text)
