# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the bbolt databases in a gzip, zip or tar file by content. Entry names are never used as paths."""

from __future__ import annotations

import gzip
import io
import itertools
import tarfile
import typing as t
import zipfile
import zlib

from ..bounded import MAX_DATA_BYTES, require_size

HEAD_BYTES = 512
_CHUNK_BYTES = 1024 * 1024
# The offset and the bytes that identify each format.
_MAGIC = {
    "database": (16, b"\xed\xda\x0c\xed"),
    "gzip": (0, b"\x1f\x8b"),
    "zip": (0, b"PK\x03\x04"),
    "tar": (257, b"ustar"),
}

DAMAGE = (EOFError, zlib.error, gzip.BadGzipFile, zipfile.BadZipFile, tarfile.TarError)
"""The exceptions that reading a truncated or corrupt archive raises."""


class Unsupported(Exception):
    """A zip file without a directory, or with an encrypted entry or an unknown compression method."""


class TooLarge(Exception):
    """The unpacked data exceeds the limit."""


class Entry(t.NamedTuple):
    """A database in an archive. `chunks` streams its content, and is valid until the next entry is requested."""

    name: str
    chunks: t.Iterator[bytes]


class _Readable(t.Protocol):
    def read(self, size: int, /) -> bytes:
        """Reads `size` bytes, or fewer only at the end of the stream."""


class _LimitedStream:
    """A stream that raises TooLarge once more than `limit` bytes were read."""

    def __init__(self, stream: _Readable, limit: int) -> None:
        self._stream = stream
        self._left = limit

    def read(self, size: int) -> bytes:
        chunk = self._stream.read(size)
        self._left -= len(chunk)
        if self._left < 0:
            raise TooLarge
        return chunk


class TarHeader(tarfile.TarInfo):
    """The `tarinfo` with which an archive can be read once from its start in bounded memory."""

    def _proc_member(self, tarfile: t.Any) -> t.Any:
        # tarfile names this method as the entry point for subclasses. It reads an extended header whole.
        if not self.isreg():
            require_size("a header in the tar archive", self.size)
        tarfile.members.clear()
        return super()._proc_member(tarfile)  # type: ignore[misc]


class _ZipSource:
    """A file that refuses a large read, because zipfile reads an archive's directory at once."""

    def __init__(self, file: _Readable) -> None:
        self._file = file

    def __getattr__(self, name: str) -> t.Any:
        return getattr(self._file, name)

    def read(self, size: int = -1) -> bytes:
        require_size("the list of files in the zip archive", size)
        return self._file.read(size)


def open_zip(file: _Readable) -> zipfile.ZipFile:
    """Opens a zip file whose entries can be streamed in bounded memory. Raises LimitExceeded and BadZipFile."""
    archive = zipfile.ZipFile(t.cast("t.BinaryIO", _ZipSource(file)))
    for entry in archive.infolist():
        # zipfile does not limit what one read returns with the other methods.
        if entry.compress_type not in (zipfile.ZIP_STORED, zipfile.ZIP_DEFLATED):
            require_size(f"the bzip2 or LZMA entry {entry.filename}", entry.file_size, MAX_DATA_BYTES)
    return archive


def format_of(head: bytes) -> str | None:
    """Returns `database`, `gzip`, `zip` or `tar` for the first HEAD_BYTES of a file, or None for another format."""
    for name, (offset, magic) in _MAGIC.items():
        if head.startswith(magic, offset):
            return name
    return None


def databases(file: io.BufferedIOBase, limit: int) -> t.Iterator[Entry]:
    """Streams each database in the file. A plain database yields itself. Raises Unsupported, TooLarge and DAMAGE."""
    for name, stream in _entries(file, limit):
        limited = _LimitedStream(stream, limit)
        head = limited.read(HEAD_BYTES)
        if format_of(head) == "database":
            yield Entry(name, itertools.chain((head,), _chunks(limited)))


def _chunks(stream: _Readable) -> t.Iterator[bytes]:
    return iter(lambda: stream.read(_CHUNK_BYTES), b"")


def _peek_format(file: io.BufferedIOBase) -> str | None:
    """Returns the format of a file that is open at its start, or None if it is unknown, and rewinds the file."""
    head = file.read(HEAD_BYTES)
    file.seek(0)
    return format_of(head)


def _entries(file: io.BufferedIOBase, limit: int) -> t.Iterable[tuple[str, _Readable]]:
    """Returns the name and stream of each file in a zip or tar archive. Any other file is one entry without a name.

    A gzip file is decompressed first.
    """
    outer = _peek_format(file)
    if outer == "zip":
        return _zip_entries(file)
    content = gzip.GzipFile(fileobj=file) if outer == "gzip" else file
    if _peek_format(content) == "tar":
        return _tar_entries(_LimitedStream(content, limit))
    return [("", content)]


def _zip_entries(file: io.BufferedIOBase) -> t.Iterator[tuple[str, _Readable]]:
    """Yields the name and stream of each entry of a zip file. Raises Unsupported if an entry cannot be opened."""
    try:
        with open_zip(file) as archive:
            for entry in archive.infolist():
                with archive.open(entry) as stream:
                    yield entry.filename, stream
    except (zipfile.BadZipFile, RuntimeError, ValueError) as error:
        raise Unsupported(str(error)) from error


def _tar_entries(stream: _Readable) -> t.Iterator[tuple[str, _Readable]]:
    """Yields the name and stream of each regular file in a tar stream."""
    with tarfile.open(fileobj=t.cast("t.BinaryIO", stream), mode="r|", tarinfo=TarHeader) as archive:
        for entry in archive:
            content = archive.extractfile(entry) if entry.isfile() else None
            if content:
                yield entry.name, content
    # gzip verifies its checksum only at the end of the stream.
    while stream.read(_CHUNK_BYTES):
        pass
