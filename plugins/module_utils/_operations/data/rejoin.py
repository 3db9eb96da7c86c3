# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepares a data directory so that etcd joins a cluster, whatever its initial-cluster settings are.

etcd reads those settings only if it has no file named *.wal (server/storage/wal/util.go Exist). A placeholder with
such a name, the fence, exists until the new WAL replaces it, so a start at any time cannot bootstrap a cluster.
"""

from __future__ import annotations

import contextlib
import os
import pwd
import typing as t

from ..._formats.raft.bootstrap_files import WAL_NAME, new_wal
from ..host.atomic import remove_tree, rename, replacing
from ..host.selinux import restore_contexts
from .data_dir import FENCE, STAGED_SUFFIX, has_wal, inspect_data_dir, real_directories


class Rejoin(t.NamedTuple):
    """The directories of a member that is to join its cluster again without its old data.

    `wal_dir` is empty unless it is separate. `user` runs etcd. Methods raise OSError.
    """

    data_dir: str
    wal_dir: str = ""
    user: str = "root"

    @property
    def can_bootstrap(self) -> bool:
        """Whether a starting etcd would use its initial-cluster settings, because it finds no WAL."""
        return not has_wal(self.wal)

    def belongs_to(self, member_id: int, cluster_id: int) -> bool:
        """Returns whether the WAL has this member ID and cluster ID."""
        directory = inspect_data_dir(self.data_dir, self.wal_dir)
        return (directory.member_id, directory.cluster_id) == (member_id, cluster_id)

    def fence(self) -> None:
        """Creates the missing directories, and a file that keeps etcd from starting without a WAL."""
        for directory in (os.path.realpath(self.data_dir), *real_directories(self.data_dir, self.wal_dir)):
            self._create_directory(directory, 0o700)
        self._write_fence(b"")

    def join(self, member_id: int, cluster_id: int) -> None:
        """Replaces the data with the empty WAL of a registered member. etcd must be stopped."""
        self.fence()
        member, wal = real_directories(self.data_dir, self.wal_dir)
        # The WAL goes first, so that the old member cannot start without its database.
        _delete_entries(wal, lambda name: name.endswith((".wal", ".tmp", ".broken")) and name != FENCE)
        _delete_entries(os.path.join(member, "snap"), lambda name: name != "lost+found")
        for staged in filter(os.path.isdir, (wal + STAGED_SUFFIX, member + STAGED_SUFFIX)):
            remove_tree(staged)
        self._write_fence(new_wal(member_id, cluster_id))
        _rename_and_relabel(os.path.join(wal, FENCE), os.path.join(wal, WAL_NAME))

    @property
    def wal(self) -> str:
        """The WAL directory, with symbolic links resolved."""
        return real_directories(self.data_dir, self.wal_dir)[1]

    def _create_directory(self, directory: str, mode: int) -> None:
        """Creates a directory and its missing parents, owned by etcd's user."""
        if os.path.isdir(directory):
            return
        self._create_directory(os.path.dirname(directory), 0o755)
        # Renamed into place, so that a kill leaves no directory that etcd cannot write to.
        temporary = f"{directory}.quorum-etcd"
        os.makedirs(temporary, mode, exist_ok=True)
        self._set_owner(temporary)
        _rename_and_relabel(temporary, directory)

    def _write_fence(self, content: bytes) -> None:
        """Writes the file that etcd takes for a WAL but cannot start from, replacing it atomically."""
        path = os.path.join(self.wal, FENCE)
        # etcd ignores a file with this suffix.
        with replacing(path, 0o600, ".tmp") as file:
            self._set_owner(file.name)
            file.write(content)
        restore_contexts([path])

    def _set_owner(self, path: str) -> None:
        """Gives a file or directory to etcd's user. Does nothing unless this process runs as root."""
        if os.geteuid() == 0:
            os.lchown(path, *self._owner())

    def _owner(self) -> tuple[int, int]:
        """Returns the user ID and group ID for etcd's files. A group ID of -1 leaves the group unchanged."""
        # The directory comes first, because a container or a launcher may run etcd as another user than the unit's.
        with contextlib.suppress(FileNotFoundError):
            status = os.stat(self.data_dir)
            if status.st_uid:
                return status.st_uid, status.st_gid
        try:
            account = pwd.getpwnam(self.user)
        except KeyError:
            user_id = int(self.user) if self.user.isdecimal() else 0
            return user_id, -1
        return account.pw_uid, account.pw_gid


def _rename_and_relabel(source: str, path: str) -> None:
    """Renames a file or directory, and gives it the SELinux context of its new path."""
    rename(source, path)
    restore_contexts([path])


def _delete_entries(directory: str, selects: t.Callable[[str], bool]) -> None:
    """Deletes the entries of a directory whose names `selects` accepts. The directory may be missing."""
    if os.path.isdir(directory):
        for name in filter(selects, os.listdir(directory)):
            remove_tree(os.path.join(directory, name))
