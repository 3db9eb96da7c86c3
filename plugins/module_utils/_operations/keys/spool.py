# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Temporary files of key records, and their sorting in constant memory."""

from __future__ import annotations

import heapq
import os
import struct
import tempfile
import typing as t

from ..._core.keys.restore import Record

_HEADER = struct.Struct(">IIqq")
_RUN_BYTES = 2 * 1024 * 1024
# What Python needs for a record, apart from its content.
_OBJECT_BYTES = 200
_MAX_RUNS = 16


def create_private_file(path: str) -> t.BinaryIO:
    """Creates a file that only its owner can read, and opens it for writing. Raises OSError if it exists."""
    return os.fdopen(os.open(path, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o600), "wb")


def write_record(file: t.IO[bytes], record: Record) -> None:
    header = _HEADER.pack(len(record.key), len(record.value), record.lease, record.mod_revision)
    file.write(header + record.key + record.value)


def read_records(file: t.IO[bytes]) -> t.Iterator[Record]:
    """Yields the records in a file, from its start. Raises OSError, also if the file is truncated."""
    end = file.seek(0, os.SEEK_END)
    file.seek(0)
    while file.tell() < end:
        key_size, value_size, lease, mod_revision = _HEADER.unpack(_read_exactly(file, _HEADER.size))
        yield Record(_read_exactly(file, key_size), _read_exactly(file, value_size), lease, mod_revision)


def read_writes(plan: t.IO[bytes]) -> t.Iterator[Record]:
    """Yields the records that a plan writes. Raises OSError."""
    return (record for record in read_records(plan) if record.is_write)


def _read_exactly(file: t.IO[bytes], size: int) -> bytes:
    content = file.read(size)
    if len(content) < size:
        raise OSError("the temporary file of keys is truncated")
    return content


class Sorter:
    """A stable merge sort of key records on disk. Its files have no names, so none remains after a kill."""

    def __init__(self, directory: str, order: t.Callable[[Record], t.Any]) -> None:
        self._directory = directory
        self._order = order
        self._buffer: list[Record] = []
        self._buffered_bytes = 0
        # The sorted runs, the oldest first, each with the number of merges that have made it.
        self._runs: list[tuple[int, t.IO[bytes]]] = []

    def add(self, record: Record) -> None:
        self._buffer.append(record)
        self._buffered_bytes += record.size + _OBJECT_BYTES
        if self._buffered_bytes >= _RUN_BYTES:
            self._flush()

    def sorted(self) -> t.Iterator[Record]:
        """Returns an iterator over all added records in order. It closes the files, so it can be used only once."""
        self._flush()
        return self._merge(len(self._runs))

    def close(self) -> None:
        for _level, file in self._runs:
            file.close()

    def _flush(self) -> None:
        """Sorts the buffered records into a new temporary file, called a run.

        Whenever _MAX_RUNS runs have been through the same number of merges, they are merged into one.
        """
        self._runs.append((0, self._write_run(sorted(self._buffer, key=self._order))))
        self._buffer = []
        self._buffered_bytes = 0
        while len(self._runs) >= _MAX_RUNS and self._runs[-_MAX_RUNS][0] == self._runs[-1][0]:
            merged = self._write_run(self._merge(_MAX_RUNS))
            self._runs[-_MAX_RUNS:] = [(self._runs[-1][0] + 1, merged)]

    def _merge(self, count: int) -> t.Iterator[Record]:
        """Yields the records of the last `count` sorted runs in order, and then frees their disk space."""
        files = [file for _level, file in self._runs[-count:]]
        yield from heapq.merge(*map(read_records, files), key=self._order)
        for file in files:
            file.close()

    def _write_run(self, records: t.Iterable[Record]) -> t.IO[bytes]:
        """Returns an open temporary file with these records."""
        file = tempfile.TemporaryFile(dir=self._directory)  # noqa: SIM115  # `_merge` or `close` closes it
        for record in records:
            write_record(file, record)
        return file
