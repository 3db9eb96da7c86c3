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
from ..._client.transport import call_error
from ..._core.backup.snapshot_refusals import no_intact_copy, unusable_path
from ..._core.backup.snapshots import Snapshot, Source, snapshot_sources
from ..._core.refusals.refusal import Refusal
from ..._core.state.model import Cluster, Member, hex_id
from ..._core.state.versions import may_have_v2_keys
from ..cluster.endpoint_pool import EndpointPool
from ..cluster.exceptions import Refused
from ..cluster.observe import observe
from ..host.atomic import rename
from .disk_space import require_disk_space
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
            taken = _take_from_any_member(pool, cluster, sources, _Target(path, descriptor, idle_timeout))
            # Write the record before the rename, so that a killed run never leaves a snapshot without one.
            write_record(t.cast(Snapshot, taken.snapshot))
            rename(path + PARTIAL_SUFFIX, path)
            return taken
    except OSError as error:
        raise path_error(path, error) from error


class _Target(t.NamedTuple):
    """The destination of a snapshot stream: the final path, the open partial file and the idle timeout in seconds."""

    path: str
    descriptor: int
    idle_timeout: float


def _take_from_any_member(
    pool: EndpointPool, cluster: Cluster, sources: t.Sequence[Source], target: _Target
) -> SnapshotResult:
    """Tries each member in turn until one provides an intact snapshot."""
    failures: list[EtcdError] = []
    damaged: list[Member] = []
    warnings: list[str] = []
    for source in sources:
        endpoint = t.cast("Endpoint", pool.member(source.member.member_id))
        began = time.monotonic()
        taken_at = time_text(time.time())
        try:
            if cluster.has_quorum:
                # Blocks until this member has applied all previously acknowledged writes.
                endpoint.member_list(linearizable=True)
            checksum = _receive(endpoint, target)
            seconds = time.monotonic() - began
            verified = _sync_and_verify(target, checksum)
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
        snapshot = verified._replace(
            hash=None,
            cluster_id=hex_id(cluster.cluster_id),
            member=source.member.name,
            taken_at=taken_at,
            is_stale=bool(source.warning),
        )
        # Only after verification: HashKV crashes a member whose database is damaged.
        snapshot, hash_warning = _with_hash(endpoint, source.member, snapshot)
        warnings += filter(None, (hash_warning, source.warning, _v2_warning(pool, cluster, endpoint)))
        return SnapshotResult(cluster, snapshot, seconds, tuple(warnings), tuple(member.name for member in damaged))
    if damaged:
        raise Refused(no_intact_copy("; ".join(warnings)))
    raise failures[0]


def _with_hash(endpoint: Endpoint, member: Member, snapshot: Snapshot) -> tuple[Snapshot, str]:
    """Returns the snapshot with etcd's hash of its keys, if available, and a warning or an empty string."""
    try:
        return snapshot._replace(hash=_query_hash(endpoint, snapshot)), ""
    except EtcdError as error:
        if error.code in _HASH_UNAVAILABLE:
            return snapshot, ""
        return snapshot, (
            f"The snapshot is verified but has no hash, because HashKV failed on {member.label} "
            f"({error.code}): {error}. Check that member's health and log."
        )


def _v2_warning(pool: EndpointPool, cluster: Cluster, endpoint: Endpoint) -> str:
    """Returns a warning if the cluster has v2 keys, which no snapshot includes, or else an empty string."""
    # The port may serve only gRPC.
    with contextlib.suppress(EtcdError):
        is_old = any(map(may_have_v2_keys, cluster.versions))
        if is_old and lists_v2_keys(endpoint.url, pool.connection, pool.connection.request_timeout):
            return "The cluster has v2 keys, which are not in the snapshot. Export them through the v2 API."
    return ""


def _sync_and_verify(target: _Target, checksum: str) -> Snapshot:
    """Verifies the received snapshot file while it is flushed to disk, and returns its description."""
    with ThreadPoolExecutor(1) as worker:
        syncing = worker.submit(os.fsync, target.descriptor)
        try:
            return verify_contents(target.path, target.descriptor, checksum)
        finally:
            # A local write error takes precedence, so that it is not blamed on the member.
            syncing.result()


def _receive(endpoint: Endpoint, target: _Target) -> str:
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


def _query_hash(endpoint: Endpoint, snapshot: Snapshot) -> int | None:
    """Returns etcd's hash of the keys at the snapshot's revision.

    Returns None if the database is large or was compacted meanwhile. Raises EtcdError.
    """
    if snapshot.size > _MAX_HASHED_BYTES or (snapshot.keys or 0) > _MAX_HASHED_KEYS:
        return None
    response = endpoint.hash_kv(snapshot.revision or 0)
    # etcd reports -1 before the first compaction.
    if max(response.compact_revision, 0) != snapshot.compacted_revision:
        return None
    return response.hash


def _require_writable(path: str) -> None:
    """Raises OSError if the path is a directory or its parent is not writable."""
    if os.path.isdir(path):
        raise IsADirectoryError(errno.EISDIR, os.strerror(errno.EISDIR), path)
    directory = os.path.dirname(path)
    if os.path.isdir(directory) and not os.access(directory, os.W_OK | os.X_OK):
        raise PermissionError(errno.EACCES, os.strerror(errno.EACCES), directory)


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
    """Opens or creates a private file, locks it and returns its descriptor. Raises Refused if another task has it."""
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
