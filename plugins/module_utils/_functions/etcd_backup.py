# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host side of etcd_backup: stages a snapshot for Ansible to fetch."""

from __future__ import annotations

import os
import typing as t

from .._operations.backup.disk_space import require_disk_space
from .._operations.backup.staging import give_to_owner, remove_abandoned
from .._operations.backup.verification import read_copy, read_snapshot
from .._operations.cluster.exceptions import Refused
from .._operations.restore.rehearsal import rehearse
from . import etcd_data_dir_snapshot, etcd_snapshot
from .results import Result, failure_result


def stage_backup(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Saves a snapshot at `staging`, or checks the backup `src`. Raises Refused, EtcdError, InvalidEndpoint."""
    path = params["staging"]
    if not check_mode:
        remove_abandoned(path)
    if params["src"]:
        return {"changed": False, "removed": [], "damaged_members": [], **_check_existing_backup(params)}
    result = {"rehearsed": False, "damaged_members": [], **_take_snapshot(params, path, check_mode)}
    if check_mode:
        return result
    # The action plugin stores a stale snapshot before it fails the task with the refusal.
    result.pop("failed", None)
    if params["rehearse_with"]:
        if params["data_dir"]:
            # The rehearsal was part of taking the snapshot.
            result["rehearsed"] = True
        else:
            result.update(_try_rehearsal(path, params["rehearse_with"], result["snapshot"]["sha256"]))
    give_to_owner(path, os.path.dirname(path))
    return result


def _take_snapshot(params: t.Mapping[str, t.Any], path: str, check_mode: bool) -> Result:
    """Saves a snapshot at `path`: from `data_dir` if that is set, and otherwise from the running cluster."""
    options = {**params, "dest": path, "state": "present", "force": True, "keep": None, "keep_days": None}
    if params["data_dir"]:
        # etcd_data_dir_snapshot runs its own rehearsal, without which it refuses a running member.
        return etcd_data_dir_snapshot.provide_snapshot(options, check_mode)
    return etcd_snapshot.provide_snapshot({**options, "rehearse_with": None}, check_mode)


def _check_existing_backup(params: t.Mapping[str, t.Any]) -> Result:
    """Checks the disk space for the backup `src` if `staging_size` is set, and otherwise rehearses its restore.

    The action plugin calls the module before and after it copies `src` to the host.
    """
    if params["staging_size"]:
        require_disk_space(params["staging"], params["staging_size"])
        return {"rehearsed": False}
    return _try_rehearsal(params["staging"], params["rehearse_with"])


def _try_rehearsal(path: str, program: str, verified_sha256: str = "") -> Result:
    """Rehearses a restore of the snapshot. Returns `rehearsed`, and the refusal if the rehearsal has failed."""
    try:
        rehearse(read_copy(path, verified_sha256) if verified_sha256 else read_snapshot(path), program)
    except Refused as refused:
        # Not raised, so that the action plugin can keep the backup before it fails the task.
        return {"rehearsed": False, **failure_result(refused)}
    return {"rehearsed": True}
