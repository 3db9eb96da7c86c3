# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The space that backups and temporary snapshots leave free on the disk of a member's database."""

from __future__ import annotations

import typing as t

from ..archive.limits import MIN_MARGIN_BYTES, reserved_bytes
from ..refusals.advice import Advice
from ..refusals.refusal import TOO_LITTLE_ROOM, Refusal
from ..state.sizes import size_text

# Files that leave this multiple of their size free take too little from etcd to matter, however small the disk is.
_SMALL_FILES_FACTOR = 10
SCHEDULED_STEP = "Free disk space" + Advice(
    ".", ", set etcd_cluster_backup_keep to a lower number, or move etcd_cluster_backup_host_dir to another disk."
)
BACKUP_STEP = "Free disk space or delete old backups, or choose a directory on another disk" + Advice(
    ".", " (etcd_cluster_backup_dir)."
)


class Space(t.NamedTuple):
    """A backup directory on the disk of a database, in bytes. `backups` is the size of all backups there."""

    free: int
    disk_size: int
    database_size: int
    backups: int

    def with_backup(self, size: int) -> Space:
        return self._replace(free=self.free - size, backups=self.backups + size)

    def without(self, backup: Deletable) -> Space:
        return self._replace(free=self.free + backup.size + backup.increments, backups=self.backups - backup.size)


class Deletable(t.NamedTuple):
    """A backup that may be deleted, with its size and that of its increments."""

    path: str
    size: int
    increments: int = 0


def archive_reserve(space: Space) -> int:
    return reserved_bytes(space.database_size, space.disk_size)


def backup_reserve(space: Space) -> int:
    """Returns the bytes that the stored backups must leave free: as for the WAL archive, unless they are small."""
    return min(archive_reserve(space), _SMALL_FILES_FACTOR * space.backups)


def rotation_reserve(space: Space) -> int:
    """Returns the bytes that must be free while a new backup has yet to displace an old one.

    The reserve includes room for one backup, which is then in use.
    """
    return min(archive_reserve(space) - space.database_size, backup_reserve(space))


def temporary_reserve(size: int) -> int:
    """Returns the bytes that temporary files of this size must leave free: enough for etcd's writes meanwhile."""
    return min(MIN_MARGIN_BYTES, _SMALL_FILES_FACTOR * size)


def deletions_for(
    reserve: t.Callable[[Space], int], space: Space, deletable: t.Iterable[Deletable]
) -> list[str] | None:
    """Returns the paths of the first backups whose deletion frees the reserve, or None if all of them are too few."""
    paths = []
    for backup in deletable:
        if space.free >= reserve(space):
            break
        paths.append(backup.path)
        space = space.without(backup)
    return paths if space.free >= reserve(space) else None


def too_little_room(directory: str, size: int, free: int, reserve: int, next_step: str | Advice) -> Refusal:
    """Returns the refusal of a snapshot of `size` bytes that would use the reserve. `free` is the space without it."""
    message = (
        f"the snapshot needs {size_text(size)} in {directory}, which is on the disk of etcd. That has "
        f"{size_text(free)} free, and {size_text(reserve)} is reserved for etcd"
    )
    return Refusal(TOO_LITTLE_ROOM, message, next_step)


def check_temporary_file(directory: str, size: int, free: int) -> Refusal | None:
    """Refuses temporary files that would leave too little of a member's disk."""
    reserve = temporary_reserve(size)
    if free - size >= reserve:
        return None
    step = "Free disk space, or use a directory on another disk. For Ansible's temporary files, set ansible_remote_tmp."
    return too_little_room(directory, size, free, reserve, step)


def check_backup(directory: str, size: int, space: Space, replaced: int = 0) -> Refusal | None:
    """Refuses a backup that would use the reserve, once it has replaced a file of `replaced` bytes."""
    after = space.with_backup(size - replaced)
    if after.free >= backup_reserve(after) or replaced >= size:
        return None
    return too_little_room(directory, size, space.free, backup_reserve(after), BACKUP_STEP)
