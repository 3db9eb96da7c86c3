# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Turns an archive or a copied database into a plain, verified snapshot file."""

from __future__ import annotations

import contextlib
import hashlib
import os
import shutil
import tempfile
import typing as t

from ..._core.backup import encryption, restore_checks, snapshot_refusals
from ..._core.backup.snapshots import Snapshot
from ..._formats.bbolt import archives
from ..._formats.bounded import open_file, read_chunks
from ..cluster.exceptions import Refused
from ..data.data_dir import is_locked
from ..host.scratch import NoSpace, scratch_directory
from .age import is_encrypted
from .verification import path_error, read_snapshot

DEFAULT_MAX_SIZE = 16 * 1024**3
# The size of a database is a multiple of this; that of a snapshot is not (etcdutl/snapshot/v3_snapshot.go hasChecksum).
_BLOCK_BYTES = 512
# Left free while unpacking, for the next two WAL segments of a member on the same disk.
_RESERVE_BYTES = 128_000_000


@contextlib.contextmanager
def open_snapshot(
    path: str,
    directory: str | None = None,
    max_size: int | None = None,
    skip_hash_check: bool = False,
    read: t.Callable[[str], Snapshot] = read_snapshot,
) -> t.Iterator[Snapshot]:
    """Yields a verified snapshot for a file that is a snapshot, an archive with one, or a copied database.

    The snapshot's path is `path`, or a temporary file below `directory`. `max_size` limits the unpacked size, and
    `skip_hash_check` accepts a database without a checksum. `read` verifies the plain file. Raises Refused.
    """
    with contextlib.ExitStack() as stack:
        plain = path
        try:
            if _needs_conversion(path, skip_hash_check):
                work = stack.enter_context(scratch_directory(_RESERVE_BYTES, parent=directory or _temporary_parent()))
                plain = os.path.join(work, "snapshot.db")
                limit = DEFAULT_MAX_SIZE if max_size is None else max_size
                _unpack(path, plain, limit)
                if _lacks_checksum(plain, path, skip_hash_check):
                    append_checksum(plain)
            with refusals_naming(plain, path):
                snapshot = read(plain)
        except NoSpace as error:
            raise Refused(restore_checks.no_scratch_space(f"unpack {path}", str(error))) from error
        except OSError as error:
            raise path_error(path, error) from error
        yield snapshot


@contextlib.contextmanager
def refusals_naming(copy: str, name: str) -> t.Iterator[None]:
    """Replaces the path of a temporary `copy` with the `name` of the user's file in a refusal that the block raises."""
    try:
        yield
    except Refused as error:
        raise Refused(error.refusal._replace(message=error.refusal.message.replace(copy, name))) from error


def append_checksum(path: str) -> str:
    """Turns a database into a snapshot, and returns the SHA-256 of the resulting file. Raises OSError."""
    with open(path, "r+b") as file:
        checksum = hashlib.sha256()
        for chunk in read_chunks(file, path):
            checksum.update(chunk)
        trailer = checksum.digest()
        checksum.update(trailer)
        file.write(trailer)
    return checksum.hexdigest()


def is_plain(path: str) -> bool:
    """Returns whether the file can be used as it is: a database that is followed by a checksum. Raises OSError."""
    with open_file(path) as file:
        kind = archives.format_of(file.read(archives.HEAD_BYTES))
    return kind == "database" and os.path.getsize(path) % _BLOCK_BYTES != 0


def _needs_conversion(path: str, skip_hash_check: bool) -> bool:
    """Returns whether the file must be unpacked or given a checksum to be a snapshot.

    Raises Refused if it is unusable.
    """
    if not os.path.exists(path):
        return False
    if not os.path.isfile(path):
        raise Refused(snapshot_refusals.unusable_path(path, "it is not a regular file", "Name the snapshot's file."))
    if is_encrypted(path):
        raise Refused(encryption.needs_identity(path))
    with open_file(path) as file:
        kind = archives.format_of(file.read(archives.HEAD_BYTES))
    if kind == "database":
        return _lacks_checksum(path, path, skip_hash_check)
    return kind is not None


def _lacks_checksum(database: str, source: str, skip_hash_check: bool) -> bool:
    """Returns whether a database lacks the trailing checksum of a snapshot.

    Refuses such a database without `skip_hash_check`, or if etcd has it open. The refusal names the file `source`.
    """
    if os.path.getsize(database) % _BLOCK_BYTES:
        return False
    if not skip_hash_check:
        raise Refused(restore_checks.no_checksum(source))
    if is_locked(database):
        raise Refused(restore_checks.data_in_use(source))
    return True


def _temporary_parent() -> str:
    """Returns the temporary directory with the most free space, because an archive's unpacked size is unknown."""
    candidates = [path for path in (tempfile.gettempdir(), "/var/tmp") if os.access(path, os.W_OK)]  # noqa: S108
    return max(candidates, key=lambda path: shutil.disk_usage(path).free)


def _unpack(path: str, target: str, limit: int) -> None:
    """Extracts the database in an archive to `target`.

    Raises Refused unless the archive is intact and has exactly one database, of at most `limit` bytes.
    """
    names: list[str] = []
    try:
        with open_file(path) as file:
            for entry in archives.databases(file, limit):
                if not names:
                    _write_chunks(entry.chunks, target)
                names.append(entry.name)
    except archives.TooLarge as error:
        raise Refused(restore_checks.too_large(path, limit)) from error
    except archives.Unsupported as error:
        raise Refused(restore_checks.unusable_archive(path, f"is incomplete or unsupported: {error}")) from error
    except archives.DAMAGE as error:
        raise Refused(snapshot_refusals.damaged(path, f"it cannot be unpacked: {error}")) from error
    if len(names) != 1:
        contents = f"{len(names)} databases ({', '.join(names)})" if names else "no etcd database"
        raise Refused(restore_checks.unusable_archive(path, f"contains {contents}"))


def _write_chunks(chunks: t.Iterable[bytes], target: str) -> None:
    """Writes the chunks to a new private file. Raises NoSpace before they would fill the disk."""
    with open(target, "xb") as file:
        os.fchmod(file.fileno(), 0o600)
        for chunk in chunks:
            if shutil.disk_usage(target).free < len(chunk) + _RESERVE_BYTES:
                raise NoSpace(f"the disk of {os.path.dirname(target)} is almost full after {file.tell() >> 20} MiB")
            file.write(chunk)
