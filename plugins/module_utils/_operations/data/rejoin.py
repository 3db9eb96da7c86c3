# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Prepares a data directory so that etcd joins a cluster, whatever its initial-cluster settings are.

etcd reads those settings only if it has no file named *.wal (server/storage/wal/util.go Exist). From the fence until
the new WAL, there always is one, so a start at any time cannot bootstrap a cluster.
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
    """`wal_dir` is empty unless it is separate. `user` runs etcd. Methods raise OSError."""

    data_dir: str
    wal_dir: str = ""
    user: str = "root"

    @property
    def can_bootstrap(self) -> bool:
        return not has_wal(self.wal)

    def belongs_to(self, member_id: int, cluster_id: int) -> bool:
        found = inspect_data_dir(self.data_dir, self.wal_dir)
        return (found.member_id, found.cluster_id) == (member_id, cluster_id)

    def fence(self) -> None:
        """Creates the missing directories, and a file that keeps etcd from starting without a WAL."""
        for directory in (os.path.realpath(self.data_dir), *real_directories(self.data_dir, self.wal_dir)):
            self._create(directory, 0o700)
        self._write_fence(b"")

    def join(self, member_id: int, cluster_id: int) -> None:
        """Replaces the data with the empty WAL of a registered member. etcd must be stopped."""
        self.fence()
        member, wal = real_directories(self.data_dir, self.wal_dir)
        # The WAL goes first, so that the old member cannot start without its database.
        _delete(wal, lambda name: name.endswith((".wal", ".tmp", ".broken")) and name != FENCE)
        _delete(os.path.join(member, "snap"), lambda name: name != "lost+found")
        for staged in filter(os.path.isdir, (wal + STAGED_SUFFIX, member + STAGED_SUFFIX)):
            remove_tree(staged)
        self._write_fence(new_wal(member_id, cluster_id))
        _rename(os.path.join(wal, FENCE), os.path.join(wal, WAL_NAME))

    @property
    def wal(self) -> str:
        return real_directories(self.data_dir, self.wal_dir)[1]

    def _create(self, directory: str, mode: int) -> None:
        if os.path.isdir(directory):
            return
        self._create(os.path.dirname(directory), 0o755)
        # Renamed into place, so that a kill leaves no directory that etcd cannot write to.
        temporary = f"{directory}.quorum-etcd"
        os.makedirs(temporary, mode, exist_ok=True)
        self._give_away(temporary)
        _rename(temporary, directory)

    def _write_fence(self, content: bytes) -> None:
        path = os.path.join(self.wal, FENCE)
        # etcd ignores a file with this suffix.
        with replacing(path, 0o600, ".tmp") as file:
            self._give_away(file.name)
            file.write(content)
        restore_contexts([path])

    def _give_away(self, path: str) -> None:
        if os.geteuid() == 0:
            os.lchown(path, *self._owner())

    def _owner(self) -> tuple[int, int]:
        """The directory comes first, because a container or a launcher may run etcd as another user than the unit's."""
        with contextlib.suppress(FileNotFoundError):
            found = os.stat(self.data_dir)
            if found.st_uid:
                return found.st_uid, found.st_gid
        try:
            account = pwd.getpwnam(self.user)
        except KeyError:
            return int(self.user) if self.user.isdecimal() else 0, -1
        return account.pw_uid, account.pw_gid


def _rename(source: str, path: str) -> None:
    rename(source, path)
    restore_contexts([path])


def _delete(directory: str, selects: t.Callable[[str], bool]) -> None:
    if os.path.isdir(directory):
        for name in filter(selects, os.listdir(directory)):
            remove_tree(os.path.join(directory, name))
