# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Creates temporary directories with enough free space, and removes those that a killed run has left behind."""

from __future__ import annotations

import contextlib
import fcntl
import glob
import os
import shutil
import tempfile
import typing as t

# Not TMPDIR, which the service user may be unable to enter, and not /dev/shm, which the unit's RemoveIPC clears.
PARENTS = ("/tmp", "/var/tmp", "/run")  # noqa: S108
_PREFIX = "quorum-etcd-scratch-"
# Left free on a member's disk: its next two WAL segments, and as much again for its database.
_MEMBER_RESERVE = 256 * 1024 * 1024


class NoSpace(Exception):
    """No temporary directory has enough disk space."""


@contextlib.contextmanager
def scratch_directory(size: int, member_paths: t.Iterable[str] = (), parent: str | None = None) -> t.Iterator[str]:
    """Yields an empty temporary directory with `size` bytes free, if possible not on the disks of `member_paths`.

    It is created in `parent`, or else in one of PARENTS. Raises NoSpace.
    """
    parents = (parent,) if parent else PARENTS
    _remove_leftovers(parents)
    parent = _choose_parent(parents, size, {os.stat(path).st_dev for path in member_paths if os.path.exists(path)})
    with contextlib.ExitStack() as stack:
        outer = ""
        # A concurrent run may remove the directory as a leftover before it is locked.
        while not os.path.isdir(outer):
            outer = tempfile.mkdtemp(prefix=_PREFIX, dir=parent)
            with contextlib.suppress(FileNotFoundError):
                stack.enter_context(_locked(outer, fcntl.LOCK_EX))
        stack.callback(shutil.rmtree, outer, ignore_errors=True)
        # The inner directory may be handed to another user. The outer one keeps its owner.
        os.chmod(outer, 0o711)  # noqa: S103
        inner = os.path.join(outer, "work")
        os.mkdir(inner, 0o700)
        yield inner


def _choose_parent(parents: t.Sequence[str], size: int, member_devices: t.Container[int]) -> str:
    """Returns a writable directory with `size` bytes free, if possible not on a member's disk. Raises NoSpace."""
    is_on_member_disk = {path: os.stat(path).st_dev in member_devices for path in parents if os.access(path, os.W_OK)}
    for path in sorted(is_on_member_disk, key=lambda parent: is_on_member_disk[parent]):
        needed_bytes = size
        if is_on_member_disk[path]:
            needed_bytes += _MEMBER_RESERVE
        if shutil.disk_usage(path).free >= needed_bytes:
            return path
    raise NoSpace(f"{size >> 20} MiB of writable disk space are not available in {' or '.join(parents)}")


def _remove_leftovers(parents: t.Iterable[str]) -> None:
    """Deletes this user's scratch directories that no running process has locked."""
    for parent in parents:
        for path in glob.glob(os.path.join(glob.escape(parent), _PREFIX + "*")):
            with contextlib.suppress(OSError), _locked(path, fcntl.LOCK_EX | fcntl.LOCK_NB) as descriptor:
                if os.fstat(descriptor).st_uid == os.geteuid():
                    shutil.rmtree(path)


@contextlib.contextmanager
def _locked(path: str, operation: int) -> t.Iterator[int]:
    """Yields the file descriptor of a directory, while holding the flock that `operation` requests."""
    descriptor = os.open(path, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW)
    try:
        fcntl.flock(descriptor, operation)
        yield descriptor
    finally:
        os.close(descriptor)
