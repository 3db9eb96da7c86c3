# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Changes files so that the result survives a power loss, and an interruption leaves the old or the new content.

Every change that a task reports ends with `flush`, directly or through another function here. None of them flushes a
whole file system, which can stall the disk of a running member.
"""

from __future__ import annotations

import contextlib
import errno
import os
import shutil
import stat
import typing as t


@contextlib.contextmanager
def replacing(path: str, mode: int, suffix: str = ".new", keep_access: bool = False) -> t.Iterator[t.BinaryIO]:
    """Yields a temporary file that atomically replaces `path` unless the block raises. A link is not followed.

    The umask applies to `mode`. With `keep_access`, an existing file keeps its owner, permissions and extended
    attributes instead. Raises OSError.
    """
    temporary = path + suffix
    inherits_access = keep_access and os.path.exists(path)
    _unlink_if_exists(temporary)
    try:
        initial_mode = 0o600 if inherits_access else mode
        with open(temporary, "xb", opener=lambda name, flags: os.open(name, flags, initial_mode)) as file:
            if inherits_access:
                _copy_access(path, temporary)
            yield file
        rename(temporary, path)
    finally:
        _unlink_if_exists(temporary)


def replace_file(path: str, text: str, mode: int, suffix: str = ".new", keep_access: bool = False) -> None:
    """Replaces a file atomically with `text`, through a temporary file whose name ends with `suffix`. Raises OSError.

    With `keep_access`, an existing file keeps its owner and permissions instead of getting `mode`.
    """
    with replacing(path, mode, suffix, keep_access) as file:
        file.write(text.encode())


def rename(source: str, path: str) -> None:
    """Renames `source` to `path`, and flushes the change to disk. Raises OSError."""
    # Flush the source first, so that the new name never has only a part of the content.
    _fsync(source)
    os.rename(source, path)
    flush(path, source)


def remove(*paths: str) -> None:
    """Deletes files and links, if they exist. Raises OSError."""
    for path in paths:
        _unlink_if_exists(path)
    flush(*paths)


def remove_tree(path: str) -> None:
    """Deletes a file, a link or a whole directory, if it exists. Raises OSError."""
    if os.path.isdir(path) and not os.path.islink(path):
        shutil.rmtree(path)
    remove(path)


def flush(*paths: str) -> None:
    """Makes the present state of each path durable: its content, owner and mode, or its absence. Raises OSError.

    That includes the target of a link, and the directories above, which this or a killed run may have created.
    """
    to_flush: list[str] = []
    for path in paths:
        to_flush.extend(_up_to_mount_point(os.path.realpath(path)))
        to_flush.extend(_up_to_mount_point(os.path.realpath(os.path.dirname(path))))
    for path in dict.fromkeys(to_flush):
        _fsync(path)


def flush_tree(directory: str) -> None:
    """Flushes a directory and everything in it, without following the links in it. Raises OSError."""
    for parent, directories, files in os.walk(directory):
        for name in (*files, *directories):
            _fsync(os.path.join(parent, name))
    flush(directory)


def _up_to_mount_point(path: str) -> t.Iterator[str]:
    """Yields the path and each directory above it, ending with the mount point of its file system."""
    yield path
    while not os.path.ismount(path) and os.path.dirname(path) != path:
        path = os.path.dirname(path)
        yield path


def _fsync(path: str) -> None:
    """Flushes one file or directory to disk.

    Skips what cannot be flushed: a link or a special file, and a path that is gone or that this user cannot open.
    """
    try:
        mode = os.lstat(path).st_mode
        if not (stat.S_ISREG(mode) or stat.S_ISDIR(mode)):
            return
        descriptor = os.open(path, os.O_RDONLY)
    except (FileNotFoundError, NotADirectoryError, PermissionError):
        return
    try:
        os.fsync(descriptor)
    except OSError as error:
        # Some file systems, such as a virtual machine's shared folders, do not support it for directories.
        if error.errno != errno.EINVAL:
            raise OSError(error.errno, error.strerror, path) from error
    finally:
        os.close(descriptor)


def _copy_access(source: str, target: str) -> None:
    """Copies the permissions, times and extended attributes of a file, and its owner and group if that is allowed."""
    source_stat = os.stat(source)
    # Only root can give a file away, but any member of its group can keep the group.
    for owner, group in ((-1, source_stat.st_gid), (source_stat.st_uid, -1)):
        with contextlib.suppress(PermissionError):
            os.chown(target, owner, group)
    shutil.copystat(source, target)


def _unlink_if_exists(path: str) -> None:
    with contextlib.suppress(FileNotFoundError, NotADirectoryError):
        # On a read-only file system, unlink fails even for a missing path.
        os.lstat(path)
        os.unlink(path)
