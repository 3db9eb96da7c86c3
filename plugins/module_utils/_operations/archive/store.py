# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Adds files of archived WAL entries to a host's backup directory, and leaves room for etcd on its disk."""

from __future__ import annotations

import contextlib
import os
import typing as t

from ..._core.archive.increments import Header
from ..._core.archive.limits import RESERVED_INODES, reserved_bytes
from ..._core.backup.reserve import SCHEDULED_STEP
from ..._core.refusals.refusal import TOO_LITTLE_ROOM, Refusal
from ..._core.state.sizes import size_text
from ..._formats.wire_format import Fields
from ..cluster.exceptions import Refused
from ..host.atomic import remove, rename
from .increment_file import IncrementWriter

_CHECKED_BYTES = 8 * 2**20


class Store(t.NamedTuple):
    """The backup directory in which a host keeps its increments.

    `scratch` is the name of the job's own temporary file, because two clusters may share the directory. `make_room`
    tries to free the reserve and so many further bytes.
    """

    directory: str
    scratch: str
    database_size: int
    make_room: t.Callable[[int], None] | None = None

    def path(self, name: str) -> str:
        return os.path.join(self.directory, name)

    def require_room(self, size: int) -> None:
        """Refuses a file of this size if it would use the space or inodes left for etcd. Raises Refused and OSError."""
        disk = os.statvfs(self.directory)
        reserve = reserved_bytes(self.database_size, disk.f_blocks * disk.f_frsize)
        if self.make_room and disk.f_bavail * disk.f_frsize - size < reserve:
            self.make_room(size)
            disk = os.statvfs(self.directory)
        free = disk.f_bavail * disk.f_frsize
        if free - size < reserve:
            message = f"{self.directory} has {size_text(free)} free, and {size_text(reserve)} is reserved for etcd"
            raise Refused(Refusal(TOO_LITTLE_ROOM, message, SCHEDULED_STEP))
        if disk.f_files and disk.f_favail < RESERVED_INODES:
            raise Refused(
                Refusal(TOO_LITTLE_ROOM, f"{self.directory} has only {disk.f_favail} free inodes", SCHEDULED_STEP)
            )


class NewIncrement(contextlib.ExitStack):
    """A context manager for an increment that is being written.

    It creates its file with the first entry, and deletes it on exit unless it was stored. Methods raise Refused and
    OSError.
    """

    def __init__(self, store: Store) -> None:
        super().__init__()
        self.last_entry: Fields | None = None
        self._store = store
        self._path = store.path(store.scratch)
        self._bytes_until_check = 0

    def add(self, entry: Fields) -> None:
        """Appends a WAL entry, and checks the free disk space every few megabytes."""
        self._bytes_until_check -= len(entry["Data"])
        if self._bytes_until_check < 0:
            self._store.require_room(len(entry["Data"]) + _CHECKED_BYTES)
            self._bytes_until_check = _CHECKED_BYTES
        if self.last_entry is None:
            self._create()
        self._writer.add(entry)
        self.last_entry = entry

    def store(self, header: Header, versions: t.Iterable[bytes] = ()) -> None:
        """Completes the temporary file with this header and its key versions, and gives it its final name."""
        self._writer.finish(header, versions)
        self._file.flush()
        rename(self._path, self._store.path(header.name.text))

    def _create(self) -> None:
        """Opens the temporary file, and arranges for its deletion on exit."""
        descriptor = os.open(self._path, os.O_WRONLY | os.O_CREAT | os.O_TRUNC | os.O_NOFOLLOW, 0o600)
        self.callback(remove, self._path)
        self._file = self.enter_context(os.fdopen(descriptor, "wb"))
        self._writer = IncrementWriter(self._file)
        self.callback(self._writer.close)
