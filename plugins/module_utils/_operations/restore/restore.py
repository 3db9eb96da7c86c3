# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""Replaces a member's data with a restored snapshot.

The new data is staged next to the old, so that everything that can fail happens first. Then the directories are
renamed. An interrupted run is finished by the next.
"""

from __future__ import annotations

import contextlib
import itertools
import os
import shutil
import time
import typing as t

from ..._core.backup.restore_checks import data_dir_not_empty, data_in_use
from ..._core.backup.snapshot_refusals import check_disk_space
from ..._core.state.hosts import DATA, DataDir
from ..._core.state.model import hex_id
from ..._formats.raft.bootstrap_files import WAL_NAME
from ..._formats.raft.write_ahead_log import HEAD_BYTES, InvalidWalHeader, identity_of
from ..cluster.exceptions import Refused
from ..host.data_dir import KEPT_INFIX, STAGED_SUFFIX, inspect_data_dir, is_locked
from ..host.host_files import sync_directory
from ..host.offline import read_database_file
from .paths import Layout, nearest_existing
from .rehearsal import rehearse
from .writer import WAL_SEGMENT_BYTES, NewMember, write_member


class RestoreRequest(t.NamedTuple):
    """`may_replace` allows existing data to be renamed. `rehearse_with` is an etcd binary."""

    member: NewMember
    layout: Layout
    may_replace: bool = False
    rehearse_with: str | None = None

    def is_in(self, found: DataDir) -> bool:
        """Whether the data directory already contains the restored member."""
        return found.state == DATA and (found.member_id, found.cluster_id) == self.member.identity


class RestoreResult(t.NamedTuple):
    """`kept` lists the new paths of the old data. `was_in_place` means that the member was already restored."""

    before: DataDir
    changed: bool
    kept: tuple[str, ...] = ()
    was_in_place: bool = False
    rehearsed: bool = False


def stage(wanted: RestoreRequest, check: bool = False) -> RestoreResult:
    """Rehearses and stages the new data, unless it is staged or in place. etcd may run. Raises Refused, OSError."""
    layout = wanted.layout
    found = inspect_data_dir(layout.data_dir, layout.wal_dir)
    if wanted.is_in(found) or _is_staged(wanted):
        return RestoreResult(found, False, was_in_place=wanted.is_in(found))
    if not wanted.may_replace and not found.is_vacant and any(map(os.path.exists, layout.replaced)):
        detail = f"it belongs to cluster {hex_id(found.cluster_id)}" if found.state == DATA else found.reason
        raise Refused(data_dir_not_empty(layout.data_dir, detail))
    if not check:
        _remove_staged(layout)
    _require_disk_space(wanted)
    if check:
        return RestoreResult(found, True)
    # Before staging, so that both use the same disk space in turn.
    if wanted.rehearse_with:
        rehearse(wanted.member.snapshot, wanted.rehearse_with, nearest_existing(os.path.dirname(layout.member)))
    _write_staged(wanted)
    return RestoreResult(found, True, rehearsed=bool(wanted.rehearse_with))


def restore(wanted: RestoreRequest, check: bool = False) -> RestoreResult:
    """Stages the new data and moves it into place, unless it is there. Raises Refused, OSError."""
    layout = wanted.layout
    found = inspect_data_dir(layout.data_dir, layout.wal_dir)
    if wanted.is_in(found):
        return RestoreResult(found, False, was_in_place=True)
    _require_stopped(layout)
    staged = stage(wanted, check)
    # Staging can take minutes.
    _require_stopped(layout)
    due = [target for target in layout.replaced if staged.changed or os.path.isdir(target + STAGED_SUFFIX)]
    when = time.strftime("%Y%m%dT%H%M%SZ", time.gmtime())
    old_paths = {target: _unused_path(target + KEPT_INFIX + when) for target in due if os.path.lexists(target)}
    if not check:
        for target in due:
            _set_owner(layout, target + STAGED_SUFFIX)
        for target, kept in old_paths.items():
            _rename(target, kept)
        for target in due:
            _rename(target + STAGED_SUFFIX, target)
    return staged._replace(changed=True, kept=tuple(old_paths.values()))


def _require_stopped(layout: Layout) -> None:
    if is_locked(layout.database):
        raise Refused(data_in_use(layout.data_dir))


def _is_staged(wanted: RestoreRequest) -> bool:
    """Whether the new data is complete. Its database may already be in place, but only once the old WAL is gone."""
    layout = wanted.layout
    staged = layout.member + STAGED_SUFFIX
    is_half_placed = not os.path.isdir(staged) and not os.path.exists(layout.wal)
    content = read_database_file(layout.database if is_half_placed else os.path.join(staged, "snap", "db"))
    # The IDs do not depend on min_revision, so an earlier run may have staged another revision.
    if content is None or content.revision != wanted.member.revision:
        return False
    try:
        with open(os.path.join(layout.staged_wal, WAL_NAME), "rb") as file:
            return identity_of(file.read(HEAD_BYTES)) == wanted.member.identity
    except (OSError, InvalidWalHeader):
        return False


def _require_disk_space(wanted: RestoreRequest) -> None:
    """Raises Refused if disk space is insufficient. The WAL and the database may share a file system."""
    needed: dict[int, tuple[str, int]] = {}
    for target, size in ((wanted.layout.member, wanted.member.snapshot.size), (wanted.layout.wal, WAL_SEGMENT_BYTES)):
        directory = nearest_existing(os.path.dirname(target))
        device = os.stat(directory).st_dev
        first, before = needed.get(device, (directory, 0))
        needed[device] = first, before + size
    for directory, size in needed.values():
        refusal = check_disk_space(directory, size, shutil.disk_usage(directory).free)
        if refusal:
            raise Refused(refusal)


def _unused_path(path: str) -> str:
    """Appends a number to the path if another restore used it in the same second."""
    numbered = (f"{path}-{number}" for number in itertools.count(2))
    return next(name for name in itertools.chain((path,), numbered) if not os.path.lexists(name))


def _remove_staged(layout: Layout) -> None:
    """The WAL goes first, because it marks the staged data as complete."""
    for directory in (layout.staged_wal, layout.member + STAGED_SUFFIX):
        with contextlib.suppress(FileNotFoundError):
            shutil.rmtree(directory)


def _write_staged(wanted: RestoreRequest) -> None:
    layout = wanted.layout
    member = layout.member + STAGED_SUFFIX
    for directory in (layout.data_dir, member):
        os.makedirs(directory, 0o700, exist_ok=True)
    if layout.has_linked_wal:
        os.symlink(layout.wal, os.path.join(member, "wal"))
    write_member(wanted.member, member, layout.staged_wal)


def _set_owner(layout: Layout, directory: str) -> None:
    """Gives `directory` to the owner of the data directory or, if that is root, to the owner of the old data."""
    candidates = [os.stat(path) for path in (layout.data_dir, layout.member, directory) if os.path.exists(path)]
    owner = next((one for one in candidates if one.st_uid), candidates[0])
    if os.geteuid() != 0:
        return
    for parent, _directories, files in os.walk(directory):
        for path in (parent, *(os.path.join(parent, name) for name in files)):
            os.lchown(path, owner.st_uid, owner.st_gid)


def _rename(path: str, target: str) -> None:
    os.rename(path, target)
    sync_directory(os.path.dirname(target))
