# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Replaces a file so that a kill or a power failure leaves either the old or the new content."""

from __future__ import annotations

import contextlib
import os
import shutil
import typing as t


@contextlib.contextmanager
def replacing(path: str, mode: int, suffix: str = ".new", keep_access: bool = False) -> t.Iterator[t.BinaryIO]:
    """Yields a new file beside `path`, and renames it unless the block raises. A link is replaced, not followed.

    The umask applies to `mode`. With `keep_access`, an existing file keeps its owner, permissions and extended
    attributes instead. Raises OSError.
    """
    temporary, inherits = path + suffix, keep_access and os.path.exists(path)
    _remove(temporary)
    try:
        with open(
            temporary, "xb", opener=lambda name, flags: os.open(name, flags, 0o600 if inherits else mode)
        ) as file:
            if inherits:
                _copy_access(path, temporary)
            yield file
            file.flush()
            os.fsync(file.fileno())
        rename(temporary, path)
    finally:
        _remove(temporary)


def replace_file(path: str, text: str, mode: int, suffix: str = ".new", keep_access: bool = False) -> None:
    with replacing(path, mode, suffix, keep_access) as file:
        file.write(text.encode())


def rename(source: str, path: str) -> None:
    """Also flushes the new name to disk. Raises OSError."""
    os.rename(source, path)
    sync_directory(os.path.dirname(path) or ".")


def sync_directory(path: str) -> None:
    """Flushes the directory entries to disk. Raises OSError."""
    descriptor = os.open(path, os.O_RDONLY)
    try:
        os.fsync(descriptor)
    finally:
        os.close(descriptor)


def _copy_access(source: str, target: str) -> None:
    found = os.stat(source)
    # Only root can give a file away, but any member of its group can keep the group.
    for owner, group in ((-1, found.st_gid), (found.st_uid, -1)):
        with contextlib.suppress(PermissionError):
            os.chown(target, owner, group)
    shutil.copystat(source, target)


def _remove(path: str) -> None:
    with contextlib.suppress(FileNotFoundError):
        os.unlink(path)
