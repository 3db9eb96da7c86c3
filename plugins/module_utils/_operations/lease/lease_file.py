# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The lease file, which reserves a host for one playbook run at a time. It is unrelated to etcd's own leases.

It is on tmpfs, so a reboot clears it. The directory is locked during each read-modify-write, so exactly one of several
concurrent runs acquires the lease.
"""

from __future__ import annotations

import contextlib
import errno
import fcntl
import os
import stat
import time
import typing as t

from ..._core.deploy.run_lease import Instant, Lease, lease_from_dict, lease_to_dict
from ..._core.refusals.file_errors import file_remedy
from ..._core.refusals.refusal import PATH_UNUSABLE, Refusal
from ..._formats.bounded import LimitExceeded, read_bytes
from ..cluster.exceptions import Refused
from ..host.stored_format import StoredFormat

DIRECTORY = "/run/quorum-etcd"
_SUFFIX = ".lease"
# The lock is held only to read and write one small file.
LOCK_TIMEOUT = 10.0
_POLL_SECONDS = 0.02
_BOOT_ID = "/proc/sys/kernel/random/boot_id"
_FORMAT = StoredFormat(
    "lease",
    version=1,
    if_newer="Upgrade the collection. To stay on this version, delete the file on each host if no run is in progress.",
    if_unreadable="Delete the file if no run is in progress, then run this again.",
)

Decision = t.Union[Lease, Refusal, None]


class LeaseProblem(Refused):
    """The lease file cannot be accessed, so it is unknown who holds the lease."""

    def __init__(self, message: str, remedy: str) -> None:
        super().__init__(Refusal(PATH_UNUSABLE, message, f"{remedy}, then run this again."))


def now() -> Instant:
    """Returns the boot ID and the time since boot. This clock includes suspend time and cannot be set."""
    return Instant(read_bytes(_BOOT_ID).decode().strip(), time.clock_gettime(time.CLOCK_BOOTTIME))


def update_lease(
    directory: str, name: str, decide: t.Callable[[Lease | None, Instant], Decision], check: bool = False
) -> Decision:
    """Reads and updates a host's lease file under a lock, and returns the new lease, a refusal or None.

    `decide` derives that result from the stored lease, or None, and the time. A lease that it returns is stored, unless
    `check` is set. A file that is unreadable or has a newer format is refused without calling `decide`. Raises
    LeaseProblem.
    """
    try:
        if check and not os.path.lexists(directory):
            return decide(None, now())
        with _locked(directory) as dir_fd:
            decision = decide(_read_lease(dir_fd, directory, name), now())
            if isinstance(decision, Lease) and not check:
                _write_lease(dir_fd, name, decision)
            return decision
    except LeaseProblem:
        raise
    except Refused as refused:
        return refused.refusal
    except OSError as error:
        reason = os.strerror(error.errno or errno.EIO)
        raise LeaseProblem(f"cannot access the lease in {directory}: {reason}", file_remedy(error)) from error


@contextlib.contextmanager
def _locked(directory: str) -> t.Iterator[int]:
    """Creates the lease directory if needed, and yields its file descriptor while holding an exclusive lock on it."""
    dir_fd = _open_private_directory(directory)
    try:
        _lock(dir_fd, directory)
        yield dir_fd
    finally:
        os.close(dir_fd)


def _open_private_directory(directory: str) -> int:
    """Creates the directory if needed, and returns its descriptor. Raises LeaseProblem if others can write to it."""
    with contextlib.suppress(FileExistsError):
        os.mkdir(directory, 0o700)
    try:
        dir_fd = os.open(directory, os.O_RDONLY | os.O_DIRECTORY | os.O_NOFOLLOW | os.O_CLOEXEC)
    except OSError as error:
        if error.errno in (errno.ELOOP, errno.ENOTDIR):
            raise LeaseProblem(f"{directory} is not a directory", "Remove it") from error
        raise
    dir_stat = os.fstat(dir_fd)
    if dir_stat.st_uid != os.geteuid() or dir_stat.st_mode & (stat.S_IWGRP | stat.S_IWOTH):
        os.close(dir_fd)
        raise LeaseProblem(
            f"{directory} is writable by other users (owner {dir_stat.st_uid}, "
            f"mode {stat.S_IMODE(dir_stat.st_mode):04o})",
            "Remove it",
        )
    return dir_fd


def _lock(dir_fd: int, directory: str) -> None:
    """Takes an exclusive lock on the open directory. Raises LeaseProblem after waiting LOCK_TIMEOUT seconds."""
    deadline = time.monotonic() + LOCK_TIMEOUT
    while True:
        try:
            return fcntl.flock(dir_fd, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            if time.monotonic() >= deadline:
                raise LeaseProblem(
                    f"another process has locked {directory} for {LOCK_TIMEOUT:.0f} s", "Identify it with fuser"
                ) from None
            time.sleep(_POLL_SECONDS)


def _read_lease(dir_fd: int, directory: str, name: str) -> Lease | None:
    """Returns the named lease in the open directory, or None if there is none. Raises Refused."""
    path = os.path.join(directory, name + _SUFFIX)
    try:
        return _FORMAT.decode(path, read_bytes(path, dir_fd=dir_fd), lease_from_dict)
    except FileNotFoundError:
        return None
    except LimitExceeded as error:
        raise _FORMAT.unreadable_error(path, error.reason) from error


def _write_lease(dir_fd: int, name: str, lease: Lease) -> None:
    """Replaces the named lease in the open directory atomically."""
    temporary = f".{name}{_SUFFIX}.new"
    with contextlib.suppress(FileNotFoundError):
        os.unlink(temporary, dir_fd=dir_fd)
    flags = os.O_WRONLY | os.O_CREAT | os.O_EXCL | os.O_NOFOLLOW | os.O_CLOEXEC
    with os.fdopen(os.open(temporary, flags, 0o600, dir_fd=dir_fd), "w", encoding="utf-8") as file:
        file.write(_FORMAT.encode(lease_to_dict(lease)))
    os.rename(temporary, name + _SUFFIX, src_dir_fd=dir_fd, dst_dir_fd=dir_fd)
