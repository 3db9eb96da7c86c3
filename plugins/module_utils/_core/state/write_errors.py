# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""What the error of a test write says about a disk. The errors have their names from errno."""

from __future__ import annotations

TIME_LIMIT_SECONDS = 15

READ_ONLY = "EROFS"
TIMED_OUT = "ETIMEDOUT"
NO_SPACE = ("ENOSPC", "EDQUOT")
# These concern the path, or the process that writes and its permissions. The disk may work for etcd.
INCONCLUSIVE = (
    *("ENOENT", "ENOTDIR", "ELOOP", "ENAMETOOLONG"),
    *("EACCES", "EPERM", "ENOKEY"),
    *("EMFILE", "ENFILE", "ENOMEM", "EFBIG", "ECANCELED"),
)


def is_disk_fault(error: str | None) -> bool:
    """Returns whether the error shows a disk that accepts no writes, however much space it has."""
    return bool(error) and error not in (*NO_SPACE, *INCONCLUSIVE)
