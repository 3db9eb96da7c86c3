# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The next step after a failed read or write of a file."""

from __future__ import annotations

import errno

ACCESS = (
    "Run this as root (become), or give the user access to that path and the directories above it (namei -l shows "
    "their owners and modes)"
)
FREE_SPACE = "Free space on that file system (df -h and df -i show its use), or raise the user's quota or size limit"
CHECK_DISK = "Check that the path's file system is mounted, and look for disk errors in the kernel log (dmesg)"
_CORRECT_PATH = "Correct the path, or create the missing file or directory"
_MOVE_AWAY = "Move away what is at that path, or use another path"

_STEPS = {
    errno.EACCES: ACCESS,
    errno.EPERM: f"{ACCESS}. If lsattr shows the attribute i or a, remove it with chattr",
    errno.ENOSPC: FREE_SPACE,
    errno.EDQUOT: FREE_SPACE,
    errno.EFBIG: FREE_SPACE,
    errno.EROFS: "Use a writable file system, or remount that one read-write unless the kernel log shows disk errors",
    errno.ENOENT: _CORRECT_PATH,
    errno.ENOTDIR: "Correct the path, or move away the file that is in place of one of its directories",
    errno.EISDIR: "Name a file instead, or move that directory away",
    errno.EEXIST: _MOVE_AWAY,
    errno.ENOTEMPTY: _MOVE_AWAY,
    errno.ELOOP: "Replace the symbolic link in that path with what it should point to",
    errno.ENAMETOOLONG: "Use a shorter path",
    errno.EBUSY: "Unmount what is mounted at that path (findmnt shows it)",
}


class ExposedSecret(OSError):
    """A plain secret was not written, because it would be exposed at this path. `remedy` has no final period."""

    def __init__(self, path: str, reason: str, remedy: str) -> None:
        super().__init__(errno.EPERM, reason, path)
        self.remedy = remedy


def file_remedy(error: OSError) -> str:
    """Returns what removes the cause of a file error, without a final period."""
    if isinstance(error, ExposedSecret):
        return error.remedy
    return _STEPS.get(error.errno or errno.EIO, CHECK_DISK)


def file_step(error: OSError) -> str:
    """Returns the whole next step after a file error."""
    return f"{file_remedy(error)}. Then run this again."
