# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves staged data into place. The members are down meanwhile, so this reads a few kilobytes and imports little."""

from __future__ import annotations

import itertools
import os
import time

from ..._core.backup.restore_checks import data_in_use
from ..._formats.raft.bootstrap_files import WAL_NAME
from ..._formats.raft.write_ahead_log import HEAD_BYTES, InvalidWalHeader, identity_of
from ..cluster.exceptions import Refused
from ..data.data_dir import KEPT_INFIX, STAGED_SUFFIX, is_locked
from ..host.atomic import flush_tree, rename
from .paths import Layout


def staged_database(layout: Layout, identity: tuple[int, int]) -> str:
    """Its path, if the data of this member ID and cluster ID is completely staged.

    The database may already be in place, but only once the old WAL is gone.
    """
    staged = layout.member + STAGED_SUFFIX
    is_half_placed = not os.path.isdir(staged) and not os.path.exists(layout.wal)
    path = layout.database if is_half_placed else os.path.join(staged, "snap", "db")
    try:
        with open(os.path.join(layout.staged_wal, WAL_NAME), "rb") as file:
            return path if identity_of(file.read(HEAD_BYTES)) == identity and os.path.isfile(path) else ""
    except (OSError, InvalidWalHeader):
        return ""


def swap(layout: Layout, check: bool, assume_staged: bool = False) -> tuple[str, ...]:
    """Returns the new paths of the old data. Raises OSError."""
    due = [target for target in layout.replaced if assume_staged or os.path.isdir(target + STAGED_SUFFIX)]
    when = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    old_paths = {target: _unused_path(target + KEPT_INFIX + when) for target in due if os.path.lexists(target)}
    if not check:
        for target in due:
            _set_owner(layout, target + STAGED_SUFFIX)
            flush_tree(target + STAGED_SUFFIX)
        for target, kept in old_paths.items():
            rename(target, kept)
        for target in due:
            rename(target + STAGED_SUFFIX, target)
    return tuple(old_paths.values())


def require_stopped(layout: Layout) -> None:
    if is_locked(layout.database):
        raise Refused(data_in_use(layout.data_dir))


def _unused_path(path: str) -> str:
    """Appends a number to the path if another restore used it in the same second."""
    numbered = (f"{path}-{number}" for number in itertools.count(2))
    return next(name for name in itertools.chain((path,), numbered) if not os.path.lexists(name))


def _set_owner(layout: Layout, directory: str) -> None:
    """Gives `directory` to the owner of the data directory or, if that is root, to the owner of the old data."""
    candidates = [os.stat(path) for path in (layout.data_dir, layout.member, directory) if os.path.exists(path)]
    owner = next((one for one in candidates if one.st_uid), candidates[0])
    if os.geteuid() != 0:
        return
    for parent, _directories, files in os.walk(directory):
        for path in (parent, *(os.path.join(parent, name) for name in files)):
            os.lchown(path, owner.st_uid, owner.st_gid)
