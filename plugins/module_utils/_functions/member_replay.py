# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Applies archived writes and a member's WAL to a copy of a backup."""

from __future__ import annotations

import contextlib
import os
import typing as t

from .._core.backup.checkpoints import Checkpoint
from .._operations.backup.staging import copy_privately, make_room
from .._operations.backup.verification import require_unchanged
from .._operations.host.image_binary import temporary_binary
from .._operations.host.programs import run_in_task
from .._operations.restore.contents import describe_snapshot
from .._operations.restore.point_in_time import ReplayRequest, replay_backup
from .log_source import open_source
from .results import Outcome

if t.TYPE_CHECKING:
    from .._core.records.snapshots import SnapshotData
    from .._operations.restore.contents import Contents
    from .member_logs import LogSource


class _Description(t.TypedDict, total=False):
    snapshot: SnapshotData
    contents: Contents


class Applied(Outcome, _Description):
    """The result of a replay. Unless `only_keys`, it describes the snapshot, with the hash of the root password."""

    # The last entry after which the result was equal to the original cluster.
    verified_index: int


def apply(
    log: LogSource,
    staging: str,
    sha256: str,
    last_index: int,
    *,
    path: str = "",
    program: str = "",
    image: str = "",
    only_keys: bool = False,
    harmless_size: int = 0,
    checkpoints: t.Mapping[str, t.Mapping[str, t.Any]] | None = None,
    accept: t.Sequence[str] = (),
) -> Applied:
    """Applies the entries up to `last_index` to a copy of the backup at `path`, in the file `staging`.

    Without `path`, `staging` must already hold the copy. etcd is the binary `program`, or is copied temporarily from
    the container `image`. The replay is compared with `checkpoints`, the fields of each host's Checkpoint. `only_keys`
    omits the compaction and the checksum. Up to `harmless_size` bytes, a result with few free pages is not
    defragmented.
    """
    members = {host: Checkpoint(**fields) for host, fields in (checkpoints or {}).items()}
    with open_source(log) as source:
        if path:
            make_room(staging, os.path.getsize(path))
            copy_privately(path, staging)
        require_unchanged(staging, sha256, path or "that was copied from the controller")
        with contextlib.ExitStack() as stack:
            if image:
                program = stack.enter_context(temporary_binary(run_in_task, image, log["data_dir"]))
            request = ReplayRequest(source, last_index, program, only_keys, members, accept, harmless_size)
            replayed = replay_backup(staging, request)
        description = describe_snapshot(replayed.snapshot) if replayed.snapshot else {}
    return t.cast(Applied, {"verified_index": replayed.verified_index, "warnings": replayed.warnings, **description})
