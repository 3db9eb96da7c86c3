# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
r"""Key patterns, and keys and ranges as text.

In a pattern, `*` matches any bytes. `\*`, `\\` and `\xHH` stand for one byte each. Any other backslash is itself.

In the list of a selection, a pattern that follows EXCEPT is an exception. Users write it as {"except": PATTERN}.
"""

from __future__ import annotations

import bisect
import re
import typing as t
from collections import Counter, defaultdict

# As the end of a range, it includes all later keys.
TO_THE_END = b"\0"
EXCEPT = "!"
_TOKEN = re.compile(rb"\\x[0-9a-fA-F]{2}|\\[*\\]|.", re.DOTALL)
# Clients choose the keys. No other byte may reach a terminal, a shell or Ansible's templates in a printed command.
_UNSAFE = re.compile(rb"[^A-Za-z0-9/_.:@+~-]")
_MAX_KEY_CHARS = 40
# Trying this many patterns costs about as much as a search at every position of a key.
_MAX_SHARED_PREFIX = 32


class Pattern:
    """A pattern for whole keys, in which `*` matches any bytes."""

    def __init__(self, text: str) -> None:
        self.text = text
        # The literal bytes before, between and after the wildcards.
        self.parts = [b""]
        for token in _TOKEN.findall(text.encode("utf-8", "surrogateescape")):
            if token == b"*":
                self.parts.append(b"")
            elif token.startswith(rb"\x"):
                self.parts[-1] += bytes([int(token[2:], 16)])
            else:
                self.parts[-1] += token[-1:]

    def matches(self, key: bytes) -> bool:
        """Returns whether the whole key matches. Unlike a regular expression, this never backtracks."""
        prefix = self.parts[0]
        if len(self.parts) == 1:
            return key == prefix
        if not key.startswith(prefix):
            return False
        position = len(prefix)
        for part in self.parts[1:-1]:
            part_start = key.find(part, position)
            if part_start < 0:
                return False
            position = part_start + len(part)
        return key[position:].endswith(self.parts[-1])

    def may_overlap(self, key: bytes, range_end: bytes) -> bool:
        """Returns whether a key or range can match. For a range, only the bytes before the first wildcard count."""
        if not range_end:
            return self.matches(key)
        prefix = self.parts[0]
        if range_end != TO_THE_END and range_end <= max(prefix, key):
            return False
        return key <= prefix or (len(self.parts) > 1 and key.startswith(prefix))


class _LiteralIndex:
    """Patterns by one of their literal parts. The cost of a search does not grow with their number."""

    def __init__(self, patterns: t.Iterable[tuple[bytes, Pattern]]) -> None:
        self._patterns: dict[bytes, list[Pattern]] = defaultdict(list)
        for literal, pattern in patterns:
            self._patterns[literal].append(pattern)
        self._literals = sorted(self._patterns)
        self._longest = max(map(len, self._literals), default=0)
        self._first_bytes = {byte for literal in self._literals for byte in literal[:1]}
        # A literal with which a key begins is also a prefix of the last literal that does not sort after the key.
        self._prefixes: list[list[bytes]] = [[]]
        for literal in self._literals:
            self._prefixes.append([*filter(literal.startswith, self._prefixes[-1]), literal])

    def at_start(self, key: bytes) -> list[Pattern]:
        """Returns the patterns with whose literal the key begins."""
        patterns = []
        for literal in self._prefixes[bisect.bisect(self._literals, key)]:
            if key.startswith(literal):
                patterns += self._patterns[literal]
        return patterns

    def anywhere(self, key: bytes) -> set[Pattern]:
        """Returns the patterns whose literal the key contains."""
        windows = (key[start : start + self._longest] for start, byte in enumerate(key) if byte in self._first_bytes)
        return {pattern for window in windows for pattern in self.at_start(window)}

    def following(self, key: bytes) -> list[Pattern]:
        """Returns the patterns of the first literal that sorts after the key."""
        position = bisect.bisect(self._literals, key)
        return self._patterns[self._literals[position]] if position < len(self._literals) else []


class _Patterns:
    """Patterns, each of which is tried only on the keys that have its prefix, or else its rarest literal part."""

    def __init__(self, patterns: t.Sequence[Pattern]) -> None:
        counts = Counter(part for pattern in patterns for part in pattern.parts)
        by_prefix = []
        by_later_part = []
        for pattern in patterns:
            prefix = pattern.parts[0]
            rarest = min(filter(None, pattern.parts), key=counts.__getitem__, default=prefix)
            if rarest == prefix or counts[prefix] <= _MAX_SHARED_PREFIX:
                by_prefix.append((prefix, pattern))
            else:
                by_later_part.append((rarest, pattern))
        self._by_prefix = _LiteralIndex(by_prefix)
        self._by_later_part = _LiteralIndex(by_later_part) if by_later_part else None

    def matching(self, key: bytes) -> list[Pattern]:
        candidates = self._by_prefix.at_start(key)
        if self._by_later_part:
            candidates += self._by_later_part.anywhere(key)
        return [pattern for pattern in candidates if pattern.matches(key)]


class Selection:
    """The keys that match any of several patterns, and no exception. Without patterns, no key is selected."""

    def __init__(self, patterns: t.Iterable[str]) -> None:
        included, exceptions = _split_exceptions(patterns)
        self.patterns = list(map(Pattern, included))
        self._included = _Patterns(self.patterns)
        self._exceptions = _Patterns(list(map(Pattern, exceptions)))
        self._by_prefix = _LiteralIndex((pattern.parts[0], pattern) for pattern in self.patterns)

    def matches(self, key: bytes) -> bool:
        return bool(self.including(key)) and not self._exceptions.matching(key)

    def including(self, key: bytes) -> list[Pattern]:
        """Returns the patterns that match the key, regardless of the exceptions."""
        return self._included.matching(key)

    def names(self, key: bytes) -> bool:
        """Returns whether a pattern without a wildcard matches the key."""
        return any(len(pattern.parts) == 1 for pattern in self.including(key))

    def unmatched(self, keys: t.Iterable[bytes]) -> list[str]:
        """Returns the patterns that match none of the keys."""
        matched = {pattern for key in keys for pattern in self.including(key)}
        return [pattern.text for pattern in self.patterns if pattern not in matched]

    def may_overlap(self, key: bytes, range_end: bytes) -> bool:
        if not range_end:
            return self.matches(key)
        candidates = self._by_prefix.at_start(key) + self._by_prefix.following(key)
        return any(pattern.may_overlap(key, range_end) for pattern in candidates)


def _split_exceptions(patterns: t.Iterable[str]) -> tuple[list[str], list[str]]:
    """Returns the patterns of a selection that include keys, and those of its exceptions."""
    texts = list(patterns)
    included = [text for text in texts if not text.startswith(EXCEPT)]
    return included, [text[len(EXCEPT) :] for text in texts if text.startswith(EXCEPT)]


def as_variable(patterns: t.Sequence[str]) -> str | list[str | dict[str, list[str]]]:
    """Returns a selection as the value of etcd_cluster_restore_keys."""
    included, exceptions = _split_exceptions(patterns)
    if exceptions:
        return [*included, {"except": exceptions}]
    return included[0] if len(included) == 1 else [*included]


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
    return common_prefix(key, range_end)


def common_prefix(first: bytes, second: bytes) -> bytes:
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
    included, exceptions = _split_exceptions(patterns)
    text = ", ".join([*included, *(f"except {pattern}" for pattern in exceptions)])
    return _without_controls(text.encode("utf-8", "surrogateescape"))


def _without_controls(content: bytes) -> str:
    """Decodes UTF-8, with hexadecimal escapes for invalid bytes and unprintable characters."""
    text = content.decode("utf-8", "backslashreplace")
    return "".join(character if character.isprintable() else exact_pattern(character.encode()) for character in text)
