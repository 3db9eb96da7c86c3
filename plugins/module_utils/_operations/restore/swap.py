# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Moves staged data into place. The members are down meanwhile, so this reads a few kilobytes and imports little."""

from __future__ import annotations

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
    """Returns the path of the staged database for this member ID and cluster ID; empty unless staging is complete."""
    staged = layout.member + STAGED_SUFFIX
    # The database may already be in place, but only once the old WAL is gone.
    is_half_placed = not os.path.isdir(staged) and not os.path.exists(layout.wal)
    path = layout.database if is_half_placed else os.path.join(staged, "snap", "db")
    try:
        with open(os.path.join(layout.staged_wal, WAL_NAME), "rb") as file:
            if identity_of(file.read(HEAD_BYTES)) == identity and os.path.isfile(path):
                return path
            return ""
    except (OSError, InvalidWalHeader):
        return ""


def swap(layout: Layout, check: bool, assume_staged: bool = False) -> tuple[str, ...]:
    """Sets a member's old directories aside, and moves the staged ones into place. Returns the old data's new paths.

    With `check`, changes nothing. `assume_staged` also counts directories that check mode has not staged. Raises
    OSError.
    """
    targets = [target for target in layout.replaced if assume_staged or os.path.isdir(target + STAGED_SUFFIX)]
    timestamp = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    kept_paths = {
        target: _unused_path(target + KEPT_INFIX + timestamp) for target in targets if os.path.lexists(target)
    }
    if not check:
        for target in targets:
            _set_owner(layout, target + STAGED_SUFFIX)
            flush_tree(target + STAGED_SUFFIX)
        for target, kept in kept_paths.items():
            rename(target, kept)
        for target in targets:
            rename(target + STAGED_SUFFIX, target)
    return tuple(kept_paths.values())


def require_stopped(layout: Layout) -> None:
    """Raises Refused if etcd has the member's database open."""
    if is_locked(layout.database):
        raise Refused(data_in_use(layout.data_dir))


def _unused_path(path: str) -> str:
    """Returns the path, with a number appended if another restore used it in the same second."""
    candidate = path
    number = 1
    while os.path.lexists(candidate):
        number += 1
        candidate = f"{path}-{number}"
    return candidate


def _set_owner(layout: Layout, directory: str) -> None:
    """Gives `directory` to the owner of the data directory or, if that is root, to the owner of the old data."""
    candidates = [os.stat(path) for path in (layout.data_dir, layout.member, directory) if os.path.exists(path)]
    not_owned_by_root = [status for status in candidates if status.st_uid]
    owner = (not_owned_by_root or candidates)[0]
    if os.geteuid() != 0:
        return
    for parent, _directories, files in os.walk(directory):
        for path in (parent, *(os.path.join(parent, name) for name in files)):
            os.lchown(path, owner.st_uid, owner.st_gid)
