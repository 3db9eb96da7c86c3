# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""The host side of etcd_backup: stages a snapshot for Ansible to fetch."""

from __future__ import annotations

import os
import typing as t

from .._operations.backup.snapshot import require_disk_space
from .._operations.backup.staging import give_to_owner, remove_abandoned
from .._operations.backup.verification import read_snapshot
from .._operations.cluster.exceptions import Refused
from .._operations.restore.rehearsal import rehearse
from . import etcd_data_dir_snapshot, etcd_snapshot
from .results import Result, failure


def stage_backup(params: t.Mapping[str, t.Any], check_mode: bool) -> Result:
    """Takes a snapshot to `staging`. Raises Refused, EtcdError, InvalidEndpoint."""
    path = params["staging"]
    if not check_mode:
        remove_abandoned(path)
    if params["src"]:
        return {"changed": False, "removed": [], "damaged_members": [], **_existing(params)}
    provide = (etcd_data_dir_snapshot if params["data_dir"] else etcd_snapshot).provide_snapshot
    fixed = {"dest": path, "state": "present", "force": True, "keep": None, "keep_days": None}
    # etcd_data_dir_snapshot runs its own rehearsal, without which it refuses a running member.
    options = {**params, **fixed, "rehearse_with": params["rehearse_with"] if params["data_dir"] else None}
    taken = {"rehearsed": False, "damaged_members": [], **provide(options, check_mode)}
    if params["rehearse_with"] and not check_mode:
        taken.update({"rehearsed": True} if params["data_dir"] else _rehearse(path, params["rehearse_with"]))
    if not check_mode:
        give_to_owner(path, os.path.dirname(path))
    return taken


def _existing(params: t.Mapping[str, t.Any]) -> Result:
    """The action plugin calls the module before and after it copies `src` to the host."""
    if params["staging_size"]:
        require_disk_space(params["staging"], params["staging_size"])
        return {"rehearsed": False}
    return _rehearse(params["staging"], params["rehearse_with"])


def _rehearse(path: str, program: str) -> Result:
    """A failure is returned, so that the action plugin can keep the backup before it fails the task."""
    try:
        rehearse(read_snapshot(path), program)
    except Refused as refused:
        return {"rehearsed": False, **failure(refused)}
    return {"rehearsed": True}
