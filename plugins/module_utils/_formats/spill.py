# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Collections that move their content to a temporary file, which has no name and ends with the collection."""

from __future__ import annotations

import array
import contextlib
import marshal
import os
import tempfile
import typing as t
import weakref
from collections import deque

Item = t.Tuple[t.Any, ...]

_PARTITIONS = 256
_BUFFERED_ITEMS = 8192


class Spill:
    """A list of byte strings. All but the last are in a file in `directory`, or else in the system's."""

    def __init__(self, directory: str | None = None) -> None:
        self._directory = directory
        self._descriptor: int | None = None
        self._offsets = array.array("Q", [0])
        self._unsaved: deque[bytes] = deque()

    def append(self, piece: bytes) -> None:
        self._unsaved.append(piece)
        # A full or read-only disk only costs memory. An error would make a sound database look unreadable.
        with contextlib.suppress(OSError):
            while len(self._unsaved) > 1 and self._save(self._unsaved[0]):
                self._unsaved.popleft()

    def __len__(self) -> int:
        return len(self._offsets) - 1 + len(self._unsaved)

    def __getitem__(self, number: int) -> bytes:
        saved = len(self._offsets) - 1
        if self._descriptor is None or number >= saved:
            return self._unsaved[number - saved]
        start, end = self._offsets[number : number + 2]
        return os.pread(self._descriptor, end - start, start)

    def __iter__(self) -> t.Iterator[bytes]:
        return map(self.__getitem__, range(len(self)))

    def _save(self, piece: bytes) -> bool:
        """Appends a piece to the file, and returns whether all of it has fit. Raises OSError."""
        if self._descriptor is None:
            with tempfile.TemporaryFile(dir=self._directory) as file:
                self._descriptor = os.dup(file.fileno())
            weakref.finalize(self, os.close, self._descriptor)
        is_saved = os.pwrite(self._descriptor, piece, self._offsets[-1]) == len(piece)
        if is_saved:
            self._offsets.append(self._offsets[-1] + len(piece))
        return is_saved


class SpilledPartitions:
    """Plain tuples, divided by the hash of a key. A reader needs memory only for the keys of one partition."""

    def __init__(self, directory: str | None = None) -> None:
        self._spill = Spill(directory)
        self._buffers: list[list[Item]] = [[] for _number in range(_PARTITIONS)]
        self._count = 0

    def add(self, key: t.Hashable, item: Item) -> None:
        self._buffers[hash(key) % _PARTITIONS].append(item)
        self._count += 1
        if self._count % _BUFFERED_ITEMS == 0:
            for buffer in self._buffers:
                self._spill.append(marshal.dumps(buffer))
                buffer.clear()

    def __iter__(self) -> t.Iterator[t.Iterator[Item]]:
        """Yields each partition, with its items in the order of their addition."""
        return map(self._items, range(_PARTITIONS))

    def _items(self, partition: int) -> t.Iterator[Item]:
        for number in range(partition, len(self._spill), _PARTITIONS):
            yield from marshal.loads(self._spill[number])  # noqa: S302  # only this process can reach the file
        yield from self._buffers[partition]
