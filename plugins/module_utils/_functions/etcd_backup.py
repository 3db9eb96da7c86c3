# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host side of etcd_backup: stages a snapshot for the controller to fetch, or rehearses an uploaded one."""

from __future__ import annotations

import os
import typing as t

from .._operations.backup.disk_space import require_disk_space
from .._operations.backup.staging import give_to_owner, remove_abandoned
from .._operations.backup.verification import read_copy, read_snapshot
from .._operations.cluster.exceptions import Refused
from .._operations.restore.rehearsal import rehearse
from . import etcd_data_dir_snapshot, etcd_snapshot
from .failures import failure_result
from .results import Outcome

if t.TYPE_CHECKING:
    from .._core.records.connection import ConnectionOptions
    from .etcd_snapshot import ProvidedSnapshot
    from .results import Result


class Rehearsal(Outcome):
    """A failed rehearsal has `refusal` and `msg` but not `failed`, so that the controller can keep the backup."""

    rehearsed: bool


class StagedBackup(Rehearsal):
    """A stale snapshot is reported like a failed rehearsal, except in check mode, where it is a failure."""

    # None in check mode.
    snapshot: Result | None
    damaged_members: list[str]


class CheckedBackup(Rehearsal):
    """The result for an existing backup. The lists are empty."""

    damaged_members: list[str]
    removed: list[str]


def stage_backup(
    *,
    staging: str,
    connection: ConnectionOptions,
    data_dir: str = "",
    wal_dir: str = "",
    program: str = "",
    database_only: bool = False,
    accept: t.Sequence[str] = (),
    rehearse_with: str = "",
    wait_timeout: float = 600.0,
    stall_timeout: float = 60.0,
    check_mode: bool = False,
) -> StagedBackup:
    """Saves a snapshot of `data_dir`, or of the cluster, at `staging`. Raises Refused, EtcdError, InvalidEndpoint."""
    if not check_mode:
        remove_abandoned(staging)
    result: StagedBackup
    if data_dir:
        # This includes the rehearsal, without which it refuses a running member.
        saved = etcd_data_dir_snapshot.provide_snapshot(
            data_dir=data_dir,
            wal_dir=wal_dir,
            program=program,
            dest=staging,
            force=True,
            database_only=database_only,
            accept=accept,
            rehearse_with=rehearse_with,
            wait_timeout=wait_timeout,
            check_mode=check_mode,
        )
        rehearsed = bool(rehearse_with) and not check_mode
        result = t.cast(StagedBackup, {**saved, "rehearsed": rehearsed, "damaged_members": []})
    else:
        result = _stage_download(staging, connection, rehearse_with, stall_timeout, accept, check_mode)
    if not check_mode:
        give_to_owner(staging, os.path.dirname(staging))
    return result


def check_room(*, staging: str, size: int, check_mode: bool = False) -> CheckedBackup:
    """Requires disk space for the upload of a backup. Raises Refused.

    First deletes the files of killed runs, which check mode must leave.
    """
    if not check_mode:
        remove_abandoned(staging)
    require_disk_space(staging, size)
    return {"rehearsed": False, "removed": [], "damaged_members": []}


def rehearse_staged(*, staging: str, rehearse_with: str) -> CheckedBackup:
    """Rehearses the restore of an uploaded backup."""
    return {**_try_rehearsal(staging, rehearse_with), "removed": [], "damaged_members": []}


def _stage_download(
    staging: str,
    connection: ConnectionOptions,
    rehearse_with: str,
    stall_timeout: float,
    accept: t.Sequence[str],
    check_mode: bool,
) -> ProvidedSnapshot:
    """Saves a snapshot of the running cluster, which stays even if it is stale or its rehearsal fails."""
    result = etcd_snapshot.provide_snapshot(
        dest=staging,
        connection=connection,
        force=True,
        stall_timeout=stall_timeout,
        accept=accept,
        check_mode=check_mode,
    )
    if check_mode:
        return result
    result.pop("failed", None)
    if rehearse_with and result["snapshot"]:
        return {**result, **_try_rehearsal(staging, rehearse_with, result["snapshot"]["sha256"])}
    return result


def _try_rehearsal(path: str, program: str, verified_sha256: str = "") -> Rehearsal:
    try:
        rehearse(read_copy(path, verified_sha256) if verified_sha256 else read_snapshot(path), program)
    except Refused as refused:
        return {**failure_result(refused), "rehearsed": False}
    return {"rehearsed": True}
