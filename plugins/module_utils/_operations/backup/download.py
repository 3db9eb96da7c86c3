# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later

"""Streams a member's snapshot into an open file."""

from __future__ import annotations

import hashlib
import os
import time
import typing as t
from concurrent.futures import Future, ThreadPoolExecutor

from ..._client import errors, rpcs
from ..._client.transport import call_error
from .disk_space import require_disk_space
from .verification import CHECKSUM_BYTES

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint
    from ..._client.errors import EtcdError

_CHUNK_BYTES = 1024 * 1024


class Target(t.NamedTuple):
    """The destination of a snapshot stream: the final path, the open partial file and the idle timeout in seconds."""

    path: str
    descriptor: int
    idle_timeout: float


class Download(t.NamedTuple):
    """A received snapshot: the SHA-256 of its file, the Unix time of the request, and the seconds that it took."""

    checksum: str
    requested_at: float
    seconds: float


def download(endpoint: Endpoint, target: Target, has_quorum: bool) -> Download:
    """Replaces the content of the target with a member's snapshot. Raises EtcdError, Refused and OSError."""
    began = time.monotonic()
    requested_at = time.time()
    if has_quorum:
        # Blocks until this member has applied all previously acknowledged writes.
        endpoint.member_list(linearizable=True)
    return Download(_receive(endpoint, target), requested_at, time.monotonic() - began)


def _receive(endpoint: Endpoint, target: Target) -> str:
    """Writes a member's snapshot stream to the partial file, and returns the SHA-256 of that file.

    Raises EtcdError if the stream is incomplete or corrupt.
    """
    os.ftruncate(target.descriptor, 0)
    os.lseek(target.descriptor, 0, os.SEEK_SET)
    checksum = hashlib.sha256()
    size = 0
    received = 0
    trailer = b""
    with _ChunkWriter(target.descriptor, checksum) as writer:
        for blob in endpoint.snapshot(target.idle_timeout):
            if not received:
                size = len(blob.content) + blob.remaining
                require_disk_space(target.path, size)
            # The checksum follows the database.
            data = blob.content[: size - received]
            trailer += blob.content[len(data) :]
            if not blob.content or len(trailer) > CHECKSUM_BYTES:
                raise _stream_error(endpoint, f"the stream does not end after the announced {size} bytes")
            writer.add(data)
            received += len(data)
    if received < size or len(trailer) < CHECKSUM_BYTES:
        raise _stream_error(endpoint, f"the stream ended after {received} of {size} bytes")
    if checksum.digest() != trailer:
        raise _stream_error(endpoint, "the received data does not match its checksum")
    _write_all(target.descriptor, trailer)
    checksum.update(trailer)
    return checksum.hexdigest()


class _ChunkWriter:
    """A buffered writer that writes and hashes one chunk in a thread while the next is received."""

    def __init__(self, descriptor: int, checksum: t.Any) -> None:
        self._descriptor = descriptor
        self._checksum = checksum
        self._worker = ThreadPoolExecutor(1)
        self._parts: list[bytes] = []
        self._size = 0
        self._pending: Future[None] | None = None

    def __enter__(self) -> _ChunkWriter:
        return self

    def add(self, data: bytes) -> None:
        """Queues data for writing. Raises OSError, possibly for an earlier chunk."""
        self._parts.append(data)
        self._size += len(data)
        if self._size >= _CHUNK_BYTES:
            self._submit()

    def _submit(self) -> None:
        """Hands the buffered data to the thread, after the previous chunk is written."""
        self._wait()
        self._pending = self._worker.submit(self._write_chunk, b"".join(self._parts))
        self._parts = []
        self._size = 0

    def _write_chunk(self, chunk: bytes) -> None:
        self._checksum.update(chunk)
        _write_all(self._descriptor, chunk)

    def _wait(self) -> None:
        """Waits until the thread has written the previous chunk, and raises its error, if any."""
        if self._pending is not None:
            self._pending.result()

    def __exit__(self, kind: type[BaseException] | None, *_reason: object) -> None:
        try:
            if kind is None:
                self._submit()
                self._wait()
        finally:
            self._worker.shutdown()


def _stream_error(endpoint: Endpoint, why: str) -> EtcdError:
    """Returns the error for an incomplete or corrupt snapshot stream from this endpoint."""
    return call_error(errors.SERVER_ERROR, rpcs.SNAPSHOT, endpoint.url, why)


def _write_all(descriptor: int, content: bytes) -> None:
    written = os.write(descriptor, content)
    while written < len(content):
        written += os.write(descriptor, content[written:])
