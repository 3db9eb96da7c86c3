# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Verifies a snapshot file and reads its metadata, without etcd."""

from __future__ import annotations

import hashlib
import io
import os
import typing as t
from concurrent.futures import ThreadPoolExecutor

from ..._core.backup import snapshot_refusals
from ..._core.backup.names import parse_backup_name, time_in_name
from ..._core.backup.snapshots import Snapshot
from ..._formats.bbolt.database import InvalidDatabase, Meta, newest_meta
from ..._formats.bbolt.database_content import read_content
from ..._formats.bbolt.database_pages import DamagedPage
from ..._formats.bbolt.database_records import verify_database
from ..._formats.bbolt.key_count import KeyCounter
from ..._formats.bounded import open_file
from ..cluster.exceptions import Refused
from ..data.offline import to_members
from ..host.digest import file_digest
from .age import is_encrypted
from .snapshot_records import read_record, time_text

# etcd appends the SHA-256 of the database, whose size is a multiple of this (server/etcdserver/api/v3rpc/maintenance.go
# Snapshot, etcdutl/snapshot/v3_snapshot.go hasChecksum).
CHECKSUM_BYTES = 32
_BLOCK_BYTES = 512
# Large, because the hashing thread competes with the walk for the interpreter lock after each chunk.
_CHUNK_BYTES = 8 * 1024 * 1024


class DamagedDatabase(Refused):
    """The refusal of a snapshot whose checksum is correct, but whose database is damaged. `problem` says where."""

    def __init__(self, path: str, problem: str) -> None:
        why = f"its checksum is correct, so the source member has a damaged database: {problem}"
        super().__init__(snapshot_refusals.damaged(path, why))
        self.problem = problem


def read_snapshot(path: str, counts_keys: bool = False) -> Snapshot:
    """Verifies the checksum and every page and record of a snapshot file. Raises Refused."""
    try:
        with open_file(path) as file, ThreadPoolExecutor(1) as worker:
            size = os.fstat(file.fileno()).st_size
            _require_checksum(path, size, _read_meta(path, file.fileno(), size))
            hashing = worker.submit(_verify_checksum, path, file, size)
            try:
                snapshot = _verify_and_describe(path, file.fileno(), counts_keys)
            finally:
                # A wrong checksum takes precedence: then the file was damaged later, and the member is not at fault.
                checksum = hashing.result()
            return _with_record(snapshot._replace(sha256=checksum))
    except FileNotFoundError as error:
        raise Refused(snapshot_refusals.missing(path)) from error
    except OSError as error:
        raise path_error(path, error) from error


def read_copy(path: str, sha256: str) -> Snapshot:
    """Describes a copy of a verified snapshot that has this SHA-256, without `keys`. Raises Refused.

    Equal bytes have equal pages, so only the checksums are verified.
    """
    try:
        if verify_checksum(path) != sha256:
            raise Refused(snapshot_refusals.damaged(path, f"it is not the verified snapshot with the SHA-256 {sha256}"))
        with open_file(path) as file:
            return _with_record(_describe(path, file.fileno())._replace(sha256=sha256))
    except FileNotFoundError as error:
        raise Refused(snapshot_refusals.missing(path)) from error
    except OSError as error:
        raise path_error(path, error) from error


def verify_checksum(path: str) -> str:
    """Verifies only the checksum of a snapshot file, and returns the file's SHA-256. Raises Refused and OSError."""
    with open_file(path) as file:
        size = os.fstat(file.fileno()).st_size
        _require_checksum(path, size, _read_meta(path, file.fileno(), size))
        return _verify_checksum(path, file, size)


def is_truncated(path: str) -> bool:
    """Returns whether the size of a plain snapshot file shows that it lacks its checksum."""
    try:
        return not is_encrypted(path) and os.path.getsize(path) % _BLOCK_BYTES != CHECKSUM_BYTES
    except OSError:
        return False


def verify_contents(path: str, descriptor: int, checksum: str, counts_keys: bool = False) -> Snapshot:
    """Verifies every page and record of a snapshot whose checksum is known to be correct. Raises Refused."""
    return _with_record(_verify_and_describe(path, descriptor, counts_keys)._replace(sha256=checksum))


def _verify_and_describe(path: str, descriptor: int, counts_keys: bool) -> Snapshot:
    """Verifies the database in an open snapshot file, and describes it without a SHA-256. Raises DamagedDatabase."""
    try:
        counter = KeyCounter(_reader(descriptor)) if counts_keys else None
        keys = verify_database(_reader(descriptor), counter.add if counter else None).keys
    except (InvalidDatabase, DamagedPage) as error:
        raise DamagedDatabase(path, str(error)) from error
    return _describe(path, descriptor)._replace(keys=keys, key_count=counter.total if counter else None)


def _describe(path: str, descriptor: int) -> Snapshot:
    """Describes an open snapshot file by the metadata in its database. Raises DamagedDatabase."""
    try:
        content = read_content(_reader(descriptor))
    except (InvalidDatabase, DamagedPage) as error:
        raise DamagedDatabase(path, str(error)) from error
    if content.problems:
        raise DamagedDatabase(path, "; ".join(content.problems))
    return Snapshot(
        path=path,
        size=os.fstat(descriptor).st_size,
        sha256="",
        revision=content.revision,
        compacted_revision=content.compacted_revision,
        cluster_version=content.cluster_version,
        storage_version=content.storage_version,
        members=to_members(content.members),
        authentication=content.auth_enabled,
    )


def _with_record(snapshot: Snapshot) -> Snapshot:
    """Returns the snapshot with the metadata from the record next to it if that matches, or else from its name."""
    record = read_record(snapshot.path)
    return with_name(record.apply_to(snapshot) if record else snapshot, snapshot.path)


def with_name(snapshot: Snapshot, path: str) -> Snapshot:
    """Returns a snapshot that has no record with the metadata in the file name of `path`, if that fits its content."""
    name = parse_backup_name(os.path.basename(path))
    if snapshot.taken_at or name is None or name.revision not in (0, snapshot.revision):
        return snapshot
    seconds = time_in_name(name.time)
    if seconds is None:
        return snapshot
    taken_at = time_text(seconds)
    if not name.cluster_id:
        return snapshot._replace(taken_at=taken_at)
    return snapshot._replace(cluster_id=name.cluster_id, taken_at=taken_at, is_stale=name.is_stale)


def path_error(path: str, error: OSError) -> Refused:
    """Converts an OSError to a refusal that names the error's file, or else `path`."""
    return Refused(snapshot_refusals.file_error(path, error))


def _read_meta(path: str, descriptor: int, size: int) -> Meta:
    """Returns the newest bbolt meta page of a file. Raises Refused if the file is not a database."""
    if not size:
        raise Refused(snapshot_refusals.not_a_snapshot(path, "it is empty"))
    try:
        return newest_meta(_reader(descriptor))
    except InvalidDatabase as error:
        raise Refused(snapshot_refusals.not_a_snapshot(path, str(error))) from error


def _reader(descriptor: int) -> t.Callable[[int, int], bytes]:
    """Returns a function that reads `size` bytes at a `position` of the open file."""
    return lambda position, size: os.pread(descriptor, size, position)


def _require_checksum(path: str, size: int, meta: Meta) -> None:
    """Raises Refused unless the file's size is that of all its pages followed by a checksum."""
    needed = meta.pages * meta.page_size
    if size < needed:
        why = f"it is truncated: it has {size} bytes, but its pages require {needed}"
    elif size % _BLOCK_BYTES != CHECKSUM_BYTES:
        why = "it has no trailing checksum: it is truncated, or is a database copied from a data directory"
    else:
        return
    raise Refused(snapshot_refusals.damaged(path, why))


def _verify_checksum(path: str, file: io.BufferedReader, size: int) -> str:
    """Verifies the trailing checksum, and returns the SHA-256 of the whole file."""
    checksum = hashlib.sha256()
    remaining = size - CHECKSUM_BYTES
    buffer = memoryview(bytearray(min(remaining, _CHUNK_BYTES)))
    while remaining:
        chunk = buffer[: file.readinto(buffer[:remaining])]
        if not chunk:
            raise Refused(snapshot_refusals.damaged(path, "it was truncated while being read"))
        checksum.update(chunk)
        remaining -= len(chunk)
    expected = file.read(CHECKSUM_BYTES)
    actual = checksum.digest()
    if expected != actual:
        why = f"its SHA-256 should be {expected.hex()}, but is {actual.hex()}"
        raise Refused(snapshot_refusals.damaged(path, why))
    checksum.update(expected)
    return checksum.hexdigest()


def require_unchanged(path: str, sha256: str, name: str) -> None:
    """Refuses a file whose SHA-256 has changed since it was verified, calling it `name`. Raises Refused and OSError."""
    if file_digest(path) != sha256:
        raise Refused(snapshot_refusals.damaged(name, "it has changed since this run verified it"))
