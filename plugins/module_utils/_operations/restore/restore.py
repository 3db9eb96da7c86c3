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
from ..._formats.raft.bootstrap_files import WAL_NAME
from ..cluster.exceptions import Refused
from ..data.data_dir import STAGED_SUFFIX, inspect_data_dir
from ..data.database_file import read_database_file
from ..host.atomic import flush, remove_tree
from .paths import Layout, nearest_existing
from .rehearsal import rehearse
from .root_password import read_root_hash
from .swap import require_stopped, staged_database, swap
from .writer import WAL_SEGMENT_BYTES, NewMember, write_member


class RestoreRequest(t.NamedTuple):
    """A member to restore, and the directories to restore it into.

    `may_replace` allows existing data to be renamed. `rehearse_with` is the etcd binary for a trial restore.
    """

    member: NewMember
    layout: Layout
    may_replace: bool = False
    rehearse_with: str | None = None

    def is_restored_in(self, existing: DataDir) -> bool:
        """Returns whether the data directory already contains the restored member."""
        if existing.state != DATA or (existing.member_id, existing.cluster_id) != self.member.identity:
            return False
        # A host without old data accepts a revision that the others refuse, and must follow when that is raised.
        revision = self.member.unused_revision(self.layout.database)
        return revision is None or revision >= self.member.revision


class RestoreResult(t.NamedTuple):
    """The outcome of staging or restoring a member, with the state of its data directory `before`.

    `kept` lists the new paths of the old data. `was_in_place` means that the member was already restored.
    """

    before: DataDir
    changed: bool
    kept: tuple[str, ...] = ()
    was_in_place: bool = False
    rehearsed: bool = False


def stage(request: RestoreRequest, check: bool = False) -> RestoreResult:
    """Writes the restored data next to the old data, unless it is already staged or in place.

    Rehearses the restore first if requested. etcd may be running. Raises Refused and OSError.
    """
    layout = request.layout
    existing = inspect_data_dir(layout.data_dir, layout.wal_dir)
    if request.is_restored_in(existing) or _is_staged(request):
        return RestoreResult(existing, changed=False, was_in_place=request.is_restored_in(existing))
    if not request.may_replace and not existing.is_vacant and any(map(os.path.exists, layout.replaced)):
        detail = existing.reason
        if existing.state == DATA:
            detail = f"it belongs to cluster {hex_id(existing.cluster_id)}"
        raise Refused(data_dir_not_empty(layout.data_dir, detail))
    if not check:
        _remove_staged(layout)
    _require_disk_space(request)
    if check:
        return RestoreResult(existing, changed=True)
    # Before staging, so that both use the same disk space in turn.
    if request.rehearse_with:
        rehearse(request.member.snapshot, request.rehearse_with, nearest_existing(os.path.dirname(layout.member)))
    _write_staged(request)
    return RestoreResult(existing, changed=True, rehearsed=bool(request.rehearse_with))


def restore(request: RestoreRequest, check: bool = False) -> RestoreResult:
    """Replaces a stopped member's data with the restored snapshot, unless that has already been done.

    With `check`, changes nothing. Raises Refused and OSError.
    """
    layout = request.layout
    existing = inspect_data_dir(layout.data_dir, layout.wal_dir)
    if request.is_restored_in(existing):
        if not check:
            # A run may have been killed right after its last rename.
            flush(*layout.replaced)
        return RestoreResult(existing, changed=False, was_in_place=True)
    require_stopped(layout)
    staged = stage(request, check)
    # Staging can take minutes.
    require_stopped(layout)
    return staged._replace(changed=True, kept=swap(layout, check, assume_staged=staged.changed))


def _is_staged(request: RestoreRequest) -> bool:
    """Returns whether an earlier run has completely staged exactly the requested data."""
    member = request.member
    path = staged_database(request.layout, member.identity)
    if not path:
        return False
    content = read_database_file(path)
    if content is None or content.problems:
        return False
    if member.origin and content.origin != member.origin.text:
        return False
    # More leases may have expired since. But once the database is in place, only its WAL can complete it.
    if path != request.layout.database and not _has_staged_wal(request):
        return False
    # The IDs depend on neither the revision, the Raft index nor the password, so an earlier run may have used others.
    expected = member.revision, member.cluster.raft_index, member.restored_root_hash()
    return (content.revision, content.consistent_index, read_root_hash(path)) == expected


def _has_staged_wal(request: RestoreRequest) -> bool:
    """Returns whether the staged WAL has exactly the member's records."""
    expected = request.member.wal_content()
    with open(os.path.join(request.layout.staged_wal, WAL_NAME), "rb") as file:
        # The preallocated rest of the file is zero, and no record begins with that.
        return file.read(len(expected)) == expected and not any(file.read(1024))


def _require_disk_space(request: RestoreRequest) -> None:
    """Raises Refused if disk space is insufficient. The WAL and the database may share a file system."""
    needs_by_device: dict[int, tuple[str, int]] = {}
    for target, size in (
        (request.layout.member, request.member.snapshot.size),
        (request.layout.wal, WAL_SEGMENT_BYTES),
    ):
        directory = nearest_existing(os.path.dirname(target))
        device = os.stat(directory).st_dev
        first_directory, earlier_size = needs_by_device.get(device, (directory, 0))
        needs_by_device[device] = first_directory, earlier_size + size
    for directory, size in needs_by_device.values():
        refusal = check_disk_space(directory, size, shutil.disk_usage(directory).free)
        if refusal:
            raise Refused(refusal)


def _remove_staged(layout: Layout) -> None:
    """Deletes the data that an earlier run has staged."""
    # The WAL goes first, because it marks the staged data as complete.
    for directory in (layout.staged_wal, layout.member + STAGED_SUFFIX):
        remove_tree(directory)


def _write_staged(request: RestoreRequest) -> None:
    """Writes the restored member into the staging directories next to the current data."""
    layout = request.layout
    member = layout.member + STAGED_SUFFIX
    for directory in (layout.data_dir, member):
        os.makedirs(directory, 0o700, exist_ok=True)
    if layout.has_linked_wal:
        os.symlink(layout.wal, os.path.join(member, "wal"))
    write_member(request.member, member, layout.staged_wal)
