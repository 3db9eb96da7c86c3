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
_SEGMENT = re.compile(rb"/?[^/:]{1,64}[/:]")
# For a key without a path, such as session-1234.
_WORD = re.compile(rb"/?[A-Za-z]{0,32}[-_.]?")

Path = t.Tuple[bytes, ...]


class KeyUsage:
    """`is_complete` means that every current key was added."""

    def __init__(self) -> None:
        self.is_complete = False
        self._sizes: Counter[Path] = Counter()
        self._counts: Counter[Path] = Counter()

    @property
    def size(self) -> int:
        return self._sizes[()]

    def add(self, key: bytes, size: int) -> None:
        path = _path(key)
        for depth in range(len(path) + 1):
            self._sizes[path[:depth]] += size
            self._counts[path[:depth]] += 1
        if len(self._sizes) > MAX_PREFIXES:
            for small, _size in self._sizes.most_common()[MAX_PREFIXES // 2 :]:
                del self._sizes[small], self._counts[small]

    def text(self) -> str:
        """A sentence without its period."""
        paths = sorted(self._below(()), key=lambda path: -self._sizes[path])[:_SHOWN]
        if not paths:
            return "No key prefix stands out" if self.size else "The keys could not be read from the database file"
        parts = (
            f"{repr(b''.join(one))[1:]} ({size_text(self._sizes[one])}, {self._counts[one]} keys)" for one in paths
        )
        scope = "" if self.is_complete else f" in the newest {size_text(self.size)}"
        return f"The largest key prefixes{scope} are {', '.join(parts)}"

    def _below(self, path: Path) -> list[Path]:
        """A prefix is split if a few longer ones explain most of its size."""
        large = (one for one, size in self._sizes.most_common() if 100 * size >= self.size)
        children = [one for one in large if one and one[:-1] == path][:_SHOWN]
        if path and sum(self._sizes[one] for one in children) < 0.8 * self._sizes[path]:
            return [path]
        return [one for child in children for one in self._below(child)]


def _path(key: bytes) -> Path:
    """Without the last segment, which may be a token."""
    segments: list[bytes] = []
    found = _SEGMENT.match(key)
    while found and len(segments) < _DEPTH:
        segments.append(found[0])
        found = _SEGMENT.match(key, found.end())
    return tuple(segments) or (t.cast("t.Match[bytes]", _WORD.match(key))[0],)
