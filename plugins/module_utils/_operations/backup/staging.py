# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host's side of a snapshot's transfer through Ansible's temporary directory."""

from __future__ import annotations

import contextlib
import os
import shutil
from fnmatch import fnmatch

from .backups import STAGING_NAME, remove_leftovers
from .disk_space import require_disk_space

# The pattern of Ansible's temporary directories. Their parent may be shared with other programs, as /tmp is.
_ANSIBLE_TMP_DIRS = "ansible-tmp-*"
# For the next two WAL segments of a member on the same disk.
_RESERVE_BYTES = 128_000_000


def remove_abandoned(staging: str) -> None:
    """Deletes the snapshots that killed tasks have left in other Ansible temporary directories.

    `staging` is a file in the current task's temporary directory.
    """
    remove_leftovers(os.path.join(os.path.dirname(os.path.dirname(staging)), _ANSIBLE_TMP_DIRS))


def make_room(staging: str, size: int) -> None:
    """Deletes the leftovers of killed tasks, and requires disk space for `size` bytes. Raises Refused and OSError."""
    remove_abandoned(staging)
    require_room(staging, size)


def require_room(path: str, size: int) -> None:
    """Requires `size` free bytes in the path's directory, plus a reserve for etcd's WAL. Raises Refused and OSError."""
    require_disk_space(path, size, _RESERVE_BYTES)


def copy_privately(source: str, target: str, may_link: bool = False) -> None:
    """Copies a file so that only its owner can read the copy. Raises Refused and OSError.

    `may_link` allows a hard link instead. A link shares the owner and the mode, so allow it only for a temporary
    source.
    """
    if may_link:
        with contextlib.suppress(OSError):
            os.link(source, target)
            os.chmod(target, 0o600)
            return
    require_disk_space(target, os.path.getsize(source))
    os.close(os.open(target, os.O_CREAT | os.O_EXCL, 0o600))
    shutil.copyfile(source, target)


def is_staged(path: str) -> bool:
    """Returns whether the path is that of a snapshot in one of Ansible's temporary directories."""
    directory, name = os.path.split(path)
    return name == STAGING_NAME and fnmatch(os.path.basename(directory), _ANSIBLE_TMP_DIRS)


def discard(staging: str) -> None:
    """Removes the temporary directory that a task has kept for this file, and no other directory. Raises OSError."""
    if not is_staged(staging):
        raise OSError("it is not a temporary file of this collection")
    with contextlib.suppress(FileNotFoundError):
        shutil.rmtree(os.path.dirname(staging))


def give_to_owner(path: str, directory: str) -> None:
    """Gives a file to the owner of `directory`, because Ansible fetches it as that user, not as root.

    Raises OSError.
    """
    if os.geteuid() == 0:
        owner = os.stat(directory)
        os.chown(path, owner.st_uid, owner.st_gid)
