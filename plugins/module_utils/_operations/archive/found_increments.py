# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Opens and verifies increments (files of archived WAL entries)."""

from __future__ import annotations

import contextlib
import os
import typing as t

from ..._core.archive.increments import Header, IncrementPath, Name
from ..._formats.bounded import open_file
from ..backup.age import is_encrypted
from ..backup.encrypted import Identity, decrypt
from ..cluster.exceptions import Refused
from .increment_file import DamagedIncrement, Increment


class Unusable(OSError):
    """An increment cannot be used. The message names the file and its problem."""


class FoundIncrements:
    """A set of increments. `paths` has the copies of each, and `problems` says by path why a copy was unusable.

    `identity` decrypts increments into a file beside `scratch`.
    """

    def __init__(self, found: t.Iterable[IncrementPath], scratch: str, identity: Identity) -> None:
        self.problems: dict[str, str] = {}
        self.paths: dict[Name, list[str]] = {}
        self._headers: dict[str, Header] = {}
        self._scratch = scratch
        self._identity = identity
        for name, path in sorted(found, key=lambda increment: len(increment.path)):
            self.paths.setdefault(name, []).append(path)

    def headers(self, name: Name) -> list[Header]:
        """Returns the headers of an increment's intact copies. After a fork, they may differ."""
        for path in self.paths[name]:
            if path not in self._headers:
                with contextlib.suppress(Unusable), self.open(name, path):
                    pass
        return list(dict.fromkeys(filter(None, map(self._headers.get, self.paths[name]))))

    def path_of(self, header: Header) -> str:
        """Returns the path of the copy from which a header was read."""
        return next(path for path in self.paths[header.name] if self._headers.get(path) == header)

    @contextlib.contextmanager
    def open_copy(self, header: Header) -> t.Iterator[Increment]:
        """Yields the increment from which a header was read. Raises Unusable."""
        with self.open(header.name, self.path_of(header)) as (increment, _file):
            yield increment

    @contextlib.contextmanager
    def open(self, name: Name, path: str) -> t.Iterator[tuple[Increment, t.IO[bytes]]]:
        """Yields the verified increment at `path`, and its open file. Raises Unusable."""
        with contextlib.ExitStack() as stack:
            try:
                file = stack.enter_context(self._open_plain(path))
                increment = _read_verified(file, path, name)
            except (DamagedIncrement, OSError) as error:
                self.problems[path] = f"{path} is unusable: {error}"
                raise Unusable(self.problems[path]) from error
            except Refused as refused:
                self.problems[path] = refused.refusal.message
                raise Unusable(self.problems[path]) from refused
            self._headers[path] = increment.header
            yield increment, file

    def _open_plain(self, path: str) -> t.IO[bytes]:
        """Opens an increment's file or, if that is encrypted, a decrypted copy that is already unlinked."""
        if not is_encrypted(path):
            return open_file(path)
        plain = f"{self._scratch}.decrypted"
        try:
            decrypt(path, plain, self._identity)
            return open_file(plain)
        finally:
            with contextlib.suppress(FileNotFoundError):
                os.unlink(plain)


def _read_verified(file: t.IO[bytes], path: str, name: Name) -> Increment:
    """Returns the increment in an open file. Raises DamagedIncrement unless it is intact and has this name."""
    increment = Increment(file, path)
    if increment.header.name != name:
        raise DamagedIncrement(f"it has the content of {increment.header.name.text}")
    increment.verify()
    return increment
