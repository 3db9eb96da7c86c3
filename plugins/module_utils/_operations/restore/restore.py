# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Replaces a member's data with a restored snapshot.

The new data is staged next to the old, so that everything that can fail happens first. Then the directories are
renamed. An interrupted run is finished by the next.
"""

from __future__ import annotations

import os
import shutil
import typing as t

from ..._core.backup.restore_checks import data_dir_not_empty
from ..._core.backup.snapshot_refusals import check_disk_space
from ..._core.state.hosts import DATA, DataDir
from ..._core.state.model import hex_id
from ..cluster.exceptions import Refused
from ..data.data_dir import STAGED_SUFFIX, inspect_data_dir
from ..data.database_file import read_database_file
from ..host.atomic import flush, remove_tree
from .paths import Layout, nearest_existing
from .rehearsal import rehearse
from .root_password import stored_hash
from .swap import require_stopped, staged_database, swap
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
        if not check:
            # A run may have been killed right after its last rename.
            flush(*layout.replaced)
        return RestoreResult(found, False, was_in_place=True)
    require_stopped(layout)
    staged = stage(wanted, check)
    # Staging can take minutes.
    require_stopped(layout)
    return staged._replace(changed=True, kept=swap(layout, check, assume_staged=staged.changed))


def _is_staged(wanted: RestoreRequest) -> bool:
    """The IDs depend on neither the revision, the Raft index nor the password, so an earlier run may have others."""
    member = wanted.member
    path = staged_database(wanted.layout, member.identity)
    content = read_database_file(path) if path else None
    if content is None or content.problems:
        return False
    expected = member.revision, member.cluster.raft_index, member.root_hash or stored_hash(member.snapshot.path)
    return (content.revision, content.consistent_index, stored_hash(path)) == expected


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


def _remove_staged(layout: Layout) -> None:
    """The WAL goes first, because it marks the staged data as complete."""
    for directory in (layout.staged_wal, layout.member + STAGED_SUFFIX):
        remove_tree(directory)


def _write_staged(wanted: RestoreRequest) -> None:
    layout = wanted.layout
    member = layout.member + STAGED_SUFFIX
    for directory in (layout.data_dir, member):
        os.makedirs(directory, 0o700, exist_ok=True)
    if layout.has_linked_wal:
        os.symlink(layout.wal, os.path.join(member, "wal"))
    write_member(wanted.member, member, layout.staged_wal)
