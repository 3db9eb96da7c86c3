# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Rehearses a restore: a throwaway etcd starts on the restored data and serves a read."""

from __future__ import annotations

import os
import time
import typing as t

from ..._core.backup.restore_checks import check_snapshot_version, no_scratch_space, rehearsal_failed
from ..._core.backup.snapshots import Snapshot
from ..._formats.raft.bootstrap_files import BUMP, new_cluster
from ..backup.verification import path_error
from ..cluster.exceptions import Refused
from ..host.scratch import NoSpace, scratch_directory
from ..host.throwaway import UNREACHABLE_URL, NotReady, NotStarted, run_throwaway
from .isolated_member import await_read, isolated_environment, logged_cause
from .writer import WAL_SEGMENT_BYTES, NewMember, write_member

_NAME = "rehearsal"
# etcd reads and indexes every record before it serves a request.
_BASE_SECONDS = 120
_SECONDS_PER_GIB = 240


def rehearse(snapshot: Snapshot, binary: str, directory: str | None = None, member_paths: t.Iterable[str] = ()) -> None:
    """Restores a verified snapshot on trial, and requires that the etcd `binary` serves a read from it.

    Works below `directory`, or in a temporary directory, and leaves nothing behind. Raises Refused.
    """
    refusal = check_snapshot_version(snapshot.path, snapshot.storage_version or snapshot.cluster_version, None)
    if refusal:
        raise Refused(refusal)
    # The passwords are unknown. Only the current user can reach the sockets, and can read the snapshot anyway.
    member = NewMember(
        snapshot, _NAME, new_cluster({_NAME: [UNREACHABLE_URL]}, _NAME), BUMP, disable_authentication=True
    )
    try:
        with scratch_directory(snapshot.size + 2 * WAL_SEGMENT_BYTES, member_paths, directory) as work:
            _start_and_read(member, binary, work)
    except NoSpace as error:
        raise Refused(no_scratch_space("rehearse the restore", str(error))) from error
    except NotStarted as error:
        raise Refused(rehearsal_failed(str(error))) from error
    except OSError as error:
        raise path_error(snapshot.path, error) from error


def _start_and_read(member: NewMember, binary: str, work: str) -> None:
    """Writes the restored member below `work`, and starts etcd on it. Raises Refused unless etcd serves a read."""
    data_dir = os.path.join(work, "data")
    write_member(member, os.path.join(data_dir, "member"), os.path.join(data_dir, "member", "wal"), is_temporary=True)
    deadline = time.monotonic() + _BASE_SECONDS + _SECONDS_PER_GIB * member.snapshot.size / 1024**3
    with run_throwaway([binary], work, isolated_environment(data_dir)) as etcd:
        try:
            await_read(etcd, work, member.revision, deadline)
        except NotReady as error:
            raise Refused(rehearsal_failed(f"{error}; its log: {logged_cause(etcd)}")) from error
