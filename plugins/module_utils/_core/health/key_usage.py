# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Sums up the sizes of keys by prefix."""

from __future__ import annotations

import re
import typing as t
from collections import Counter

from ..state.sizes import size_text

MAX_PREFIXES = 20_000
_DEPTH = 3
_SHOWN = 5
# A prefix is split if a few longer ones explain this share of its size.
_SPLIT_SHARE = 0.8
_SEGMENT = re.compile(rb"/?[^/:]{1,64}[/:]")
# For a key without a path, such as session-1234.
_WORD = re.compile(rb"/?[A-Za-z]{0,32}[-_.]?")

Path = t.Tuple[bytes, ...]


class KeyUsage:
    """The total size and number of keys by prefix. `is_complete` means that every current key was added."""

    def __init__(self) -> None:
        self.is_complete = False
        self._sizes: Counter[Path] = Counter()
        self._counts: Counter[Path] = Counter()

    @property
    def size(self) -> int:
        """The total size of all added keys, in bytes."""
        return self._sizes[()]

    def add(self, key: bytes, size: int) -> None:
        """Counts a key under each of its prefixes. Forgets the smaller half of the prefixes if there are too many."""
        path = _leading_segments(key)
        for depth in range(len(path) + 1):
            self._sizes[path[:depth]] += size
            self._counts[path[:depth]] += 1
        if len(self._sizes) > MAX_PREFIXES:
            for small, _size in self._sizes.most_common()[MAX_PREFIXES // 2 :]:
                del self._sizes[small], self._counts[small]

    def text(self) -> str:
        """Returns a sentence, without its period, that names the largest key prefixes."""
        paths = sorted(self._main_prefixes(()), key=lambda path: -self._sizes[path])[:_SHOWN]
        if not paths and self.size:
            return "No key prefix stands out"
        if not paths:
            return "The keys could not be read from the database file"
        parts = []
        for path in paths:
            quoted_prefix = repr(b"".join(path))[1:]
            parts.append(f"{quoted_prefix} ({size_text(self._sizes[path])}, {self._counts[path]} keys)")
        scope = "" if self.is_complete else f" in the newest {size_text(self.size)}"
        return f"The largest key prefixes{scope} are {', '.join(parts)}"

    def _main_prefixes(self, path: Path) -> list[Path]:
        """Returns the few longer prefixes that explain most of the size of the prefix `path`, or else that prefix."""
        above_one_percent = (prefix for prefix, size in self._sizes.most_common() if 100 * size >= self.size)
        children = [prefix for prefix in above_one_percent if prefix and prefix[:-1] == path][:_SHOWN]
        if path and sum(self._sizes[child] for child in children) < _SPLIT_SHARE * self._sizes[path]:
            return [path]
        prefixes = []
        for child in children:
            prefixes += self._main_prefixes(child)
        return prefixes


def _leading_segments(key: bytes) -> Path:
    """Returns a key's first path segments, or else its first word. Omits the last segment, which may be a token."""
    segments: list[bytes] = []
    match = _SEGMENT.match(key)
    while match and len(segments) < _DEPTH:
        segments.append(match[0])
        match = _SEGMENT.match(key, match.end())
    return tuple(segments) or (t.cast("t.Match[bytes]", _WORD.match(key))[0],)
