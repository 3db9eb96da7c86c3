# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Streams a snapshot from a member and writes it to a file atomically."""

from __future__ import annotations

import contextlib
import errno
import fcntl
import hashlib
import os
import time
import typing as t
from concurrent.futures import Future, ThreadPoolExecutor

from ..._client import errors, rpcs
from ..._client.errors import EtcdError
from ..._client.gateway.http_endpoints import lists_v2_keys
from ..._client.transport import failure
from ..._core.backup.snapshot_refusals import check_disk_space, no_intact_copy, unusable_path
from ..._core.backup.snapshots import Snapshot, Source, snapshot_sources
from ..._core.refusals.refusal import Refusal
from ..._core.state.model import Cluster, Member, hex_id
from ..._core.state.versions import may_have_v2_keys
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import Refused
from ..cluster.observe import observe
from ..host.atomic import rename
from .snapshot_records import PARTIAL_SUFFIX, require_replaceable, time_text, write_record
from .verification import CHECKSUM_BYTES, DamagedDatabase, path_error, verify_contents

if t.TYPE_CHECKING:
    from ..._client.endpoint import Endpoint

# A member applies no entries while it hashes its keys (server/storage/mvcc kvstore.go hashByRev locks the read
# transaction, which blocks commits). Each limit is about 0.1 s, because the snapshot has just filled the page cache.
_MAX_HASHED_BYTES = 256 * 1024 * 1024
_MAX_HASHED_KEYS = 150_000
# These do not indicate a fault: the revision was compacted, or the gateway has no HashKV (before etcd 3.5.2).
_HASH_UNAVAILABLE = (errors.COMPACTED_REVISION, errors.UNIMPLEMENTED, errors.TRANSPORT_UNAVAILABLE)

_CHUNK_BYTES = 1024 * 1024


class SnapshotResult(t.NamedTuple):
    """A new snapshot, None in check mode, and how long its transfer took.

    `damaged` names the members that were skipped because their database failed verification.
    """

    cluster: Cluster
    snapshot: Snapshot | None
    seconds: float = 0.0
    warnings: tuple[str, ...] = ()
    damaged: tuple[str, ...] = ()


def take_snapshot(pool: EndpointPool, path: str, idle_timeout: float, check_mode: bool) -> SnapshotResult:
    """Writes a snapshot to `path`, replacing any existing file. Raises Refused, EtcdError.

    `idle_timeout` is the number of seconds for which a member may send no data.
    """
    require_replaceable(path)
    cluster = observe(pool)
    sources = snapshot_sources(cluster)
    if isinstance(sources, Refusal):
        raise Refused(sources)
    try:
        _require_writable(path)
        require_disk_space(path, max(status.db_size for status in cluster.statuses))
        if check_mode:
            return SnapshotResult(cluster, None)
        with partial_file(path + PARTIAL_SUFFIX) as descriptor:
            taken = _take(pool, cluster, sources, _Target(path, descriptor, idle_timeout))
            # Write the record before the rename, so that a killed run never leaves a snapshot without one.
            write_record(t.cast(Snapshot, taken.snapshot))
            rename(path + PARTIAL_SUFFIX, path)
            return taken
    except OSError as error:
        raise path_error(path, error) from error


class _Target(t.NamedTuple):
    """The final path, the open partial file and the stream's idle timeout in seconds."""

    path: str
    descriptor: int
    idle_timeout: float


def _take(pool: EndpointPool, cluster: Cluster, sources: t.Sequence[Source], target: _Target) -> SnapshotResult:
    """Tries each member in turn until one provides an intact snapshot."""
    failures: list[EtcdError] = []
    damaged: list[Member] = []
    warnings: list[str] = []
    for source in sources:
        endpoint = t.cast("Endpoint", pool.member(source.member.member_id))
        began, taken_at = time.monotonic(), time_text(time.time())
        try:
            if cluster.has_quorum:
                # Blocks until this member has applied all previously acknowledged writes.
                endpoint.member_list(linearizable=True)
            checksum = _receive(endpoint, target)
            seconds = time.monotonic() - began
            found = _sync_and_verify(target, checksum)
        except DamagedDatabase as error:
            damaged.append(source.member)
            warnings.append(f"{source.member.label} has a damaged database ({error.problem})")
            continue
        except EtcdError as error:
            failures.append(error)
            warnings.append(f"{source.member.label} did not provide a snapshot: {error}")
            continue
        warnings += [
            f"The snapshot was taken from {source.member.label} instead of {member.label}. Check the disk of "
            f"{member.label} and replace that member (quorum.etcd.replace); it may not survive a restart."
            for member in damaged
        ]
        snapshot = found._replace(
            hash=None, cluster_id=hex_id(cluster.cluster_id), member=source.member.name, taken_at=taken_at
        )
        # Only after verification: HashKV crashes a member whose database is damaged.
        try:
            snapshot = snapshot._replace(hash=_hash(endpoint, snapshot))
        except EtcdError as error:
            if error.code not in _HASH_UNAVAILABLE:
                warnings.append(
                    f"The snapshot is verified but has no hash, because HashKV failed on {source.member.label} "
                    f"({error.code}): {error}. Check that member's health and log."
                )
        warnings += filter(None, (source.warning, _v2_warning(pool, cluster, endpoint)))
        return SnapshotResult(cluster, snapshot, seconds, tuple(warnings), tuple(member.name for member in damaged))
    if damaged:
        raise Refused(no_intact_copy("; ".join(warnings)))
    raise failures[0]


def _v2_warning(pool: EndpointPool, cluster: Cluster, endpoint: Endpoint) -> str:
    # The port may serve only gRPC.
    with contextlib.suppress(EtcdError):
        is_old = any(map(may_have_v2_keys, cluster.versions))
        if is_old and lists_v2_keys(endpoint.url, pool.connection, pool.connection.request_timeout):
            return "The cluster has v2 keys, which are not in the snapshot. Export them through the v2 API."
    return ""


def _sync_and_verify(target: _Target, checksum: str) -> Snapshot:
    """Verifies the file while it is flushed to disk."""
    with ThreadPoolExecutor(1) as worker:
        syncing = worker.submit(os.fsync, target.descriptor)
        try:
            return verify_contents(target.path, target.descriptor, checksum)
        finally:
            # A local write error takes precedence, so that it is not blamed on the member.
            syncing.result()


def _receive(endpoint: Endpoint, target: _Target) -> str:
    """Writes the stream to the file and returns its SHA-256. Raises EtcdError if it is incomplete or corrupt."""
    os.ftruncate(target.descriptor, 0)
    os.lseek(target.descriptor, 0, os.SEEK_SET)
    checksum, size, received, trailer = hashlib.sha256(), 0, 0, b""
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
    _write(target.descriptor, trailer)
    checksum.update(trailer)
    return checksum.hexdigest()


class _ChunkWriter:
    """Writes and hashes one chunk while the next is received."""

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
        """Raises OSError, possibly for an earlier chunk."""
        self._parts.append(data)
        self._size += len(data)
        if self._size >= _CHUNK_BYTES:
            self._submit()

    def _submit(self) -> None:
        self._wait()
        self._pending = self._worker.submit(self._write_chunk, b"".join(self._parts))
        self._parts, self._size = [], 0

    def _write_chunk(self, chunk: bytes) -> None:
        self._checksum.update(chunk)
        _write(self._descriptor, chunk)

    def _wait(self) -> None:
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
    return failure(errors.SERVER_ERROR, rpcs.SNAPSHOT, endpoint.url, why)


def _write(descriptor: int, content: bytes) -> None:
    written = os.write(descriptor, content)
    while written < len(content):
        written += os.write(descriptor, content[written:])


def _hash(endpoint: Endpoint, snapshot: Snapshot) -> int | None:
    """etcd's hash of the keys; None if the database is large or was compacted meanwhile. Raises EtcdError."""
    if snapshot.size > _MAX_HASHED_BYTES or (snapshot.keys or 0) > _MAX_HASHED_KEYS:
        return None
    found = endpoint.hash_kv(snapshot.revision or 0)
    # etcd reports -1 before the first compaction.
    return found.hash if max(found.compact_revision, 0) == snapshot.compacted_revision else None


def _require_writable(path: str) -> None:
    """Raises OSError if the path is a directory or its parent is not writable."""
    if os.path.isdir(path):
        raise IsADirectoryError(errno.EISDIR, os.strerror(errno.EISDIR), path)
    directory = os.path.dirname(path)
    if os.path.isdir(directory) and not os.access(directory, os.W_OK | os.X_OK):
        raise PermissionError(errno.EACCES, os.strerror(errno.EACCES), directory)


def require_disk_space(path: str, needed: int) -> None:
    """Requires `needed` free bytes in the path's directory. Raises Refused, OSError."""
    directory = os.path.dirname(path)
    found = os.statvfs(directory)
    refusal = check_disk_space(directory, needed, found.f_bavail * found.f_frsize)
    if refusal:
        raise Refused(refusal)


@contextlib.contextmanager
def partial_file(path: str) -> t.Iterator[int]:
    """Yields an exclusively locked file, and deletes it afterwards unless it was renamed."""
    descriptor = _open_locked(path)
    try:
        yield descriptor
    finally:
        if _is_same_file(path, descriptor):
            os.unlink(path)
        os.close(descriptor)


def _open_locked(path: str) -> int:
    descriptor = os.open(path, os.O_RDWR | os.O_CREAT | os.O_NOFOLLOW | os.O_CLOEXEC, 0o600)
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        pass
    else:
        # The previous lock holder may have renamed the file.
        if _is_same_file(path, descriptor):
            os.fchmod(descriptor, 0o600)
            return descriptor
    os.close(descriptor)
    raise Refused(unusable_path(path, "another task is writing it"))


def _is_same_file(path: str, descriptor: int) -> bool:
    try:
        return os.path.samestat(os.stat(path), os.fstat(descriptor))
    except FileNotFoundError:
        return False
