# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Describes data that a run is about to discard, and sets it aside."""

from __future__ import annotations

import glob
import os
import shutil
import typing as t

from ..._core.state.model import hex_id, hex_id_or_none
from ..._core.state.versions import may_have_v2_keys
from ..._formats.bbolt.database import InvalidDatabase
from ..._formats.bbolt.database_pages import DamagedPage
from ..._formats.bbolt.key_count import count_keys
from ..host.atomic import flush_tree, rename
from .data_dir import inspect_data_dir, is_locked, real_directories
from .database_file import database_path, read_database, read_database_file
from .raft_files import read_v2_keys


def describe_data(data_dir: str, wal_dir: str) -> dict[str, t.Any]:
    """Describes a member's data as JSON, with None for values that cannot be read. etcd may be running."""
    directory = inspect_data_dir(data_dir, wal_dir)
    content = read_database(data_dir)
    cluster_version = content.cluster_version if content else None
    members = content.members if content else None
    v2_keys: tuple[str, ...] | None = ()
    if not directory.is_vacant and may_have_v2_keys(cluster_version):
        v2_keys = read_v2_keys(data_dir, wal_dir)
    database = database_path(data_dir)
    return {
        "directories": [] if directory.is_vacant else _existing_directories(data_dir, wal_dir),
        "cluster_id": hex_id_or_none(directory.cluster_id),
        "member_id": hex_id_or_none(directory.member_id),
        "member_ids": [hex_id(member.member_id) for member in members or ()],
        "revision": content.revision if content else None,
        "compacted_revision": content.compacted_revision if content else None,
        "raft_index": content.consistent_index if content else None,
        "origin": content.origin if content else "",
        "authentication": content.auth_enabled if content else None,
        "modified": os.path.getmtime(database) if os.path.exists(database) else None,
        "size": os.path.getsize(database) if os.path.exists(database) else None,
        "v2_keys": None if v2_keys is None else list(v2_keys),
    }


def stored_key_count(database: str) -> int | None:
    """Returns the number of keys in a database file, or None if it is damaged or etcd has it open."""
    try:
        with open(database, "rb") as file:
            if is_locked(database):
                return None
            return count_keys(lambda position, size: os.pread(file.fileno(), size, position))
    except (OSError, InvalidDatabase, DamagedPage):
        return None


def revisions_set_aside(data_dir: str) -> list[int]:
    """Returns the revision of each readable database that earlier runs have kept beside the member directory."""
    member, _wal = real_directories(data_dir, "")
    contents = map(read_database_file, glob.glob(f"{glob.escape(member)}-before-*/snap/db"))
    return [content.revision for content in contents if content and content.revision]


def keep_data(data_dir: str, wal_dir: str, suffix: str, check: bool = False) -> list[str]:
    """Keeps a member's data as hard links in directories with this suffix, so that it survives its deletion.

    Returns the new paths. With `check`, changes nothing. Raises OSError.

    Unlike renames, hard links never leave a member with half of its data, or without a WAL and able to bootstrap.
    """
    directories = [path for path in _existing_directories(data_dir, wal_dir) if not os.path.lexists(path + suffix)]
    if not check:
        for path in directories:
            partial = f"{path}.partial"
            shutil.rmtree(partial, ignore_errors=True)
            _link_tree(path, partial, real_directories(data_dir, wal_dir)[1])
            flush_tree(partial)
            rename(partial, path + suffix)
    return [path + suffix for path in directories]


def _existing_directories(data_dir: str, wal_dir: str) -> list[str]:
    """Returns the member directory and a separate WAL directory, as far as they exist."""
    member, wal = real_directories(data_dir, wal_dir)
    directories = [member]
    if wal != os.path.join(member, "wal"):
        directories.append(wal)
    return list(filter(os.path.isdir, directories))


def _link_tree(source: str, target: str, wal: str) -> None:
    """Recreates a directory tree at `target`, with hard links to its files.

    Omits a symbolic link to the separate `wal` directory, which is kept on its own disk.
    """
    os.mkdir(target, 0o700)
    if os.geteuid() == 0:
        owner = os.stat(source)
        os.chown(target, owner.st_uid, owner.st_gid)
    for entry in list(os.scandir(source)):
        path = os.path.join(target, entry.name)
        if entry.is_file():
            _link_or_copy(entry.path, path)
        elif entry.is_dir() and not (entry.is_symlink() and os.path.realpath(entry.path) == wal):
            _link_tree(entry.path, path, wal)


def _link_or_copy(source: str, target: str) -> None:
    try:
        os.link(source, target, follow_symlinks=False)
    except OSError:
        # The directory is a mount point, or its file system has no hard links.
        shutil.copy2(source, target, follow_symlinks=False)
