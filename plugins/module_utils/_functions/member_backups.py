# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_backups: lists, describes, copies and adds to the backups on a host."""

from __future__ import annotations

import contextlib
import os
import typing as t
from pathlib import Path

from ansible.module_utils.basic import AnsibleModule

from .._core.backup.names import BackupName
from .._core.backup.offsite import unusable
from .._core.backup.snapshots import Snapshot
from .._operations.backup import catalog
from .._operations.backup.age import check_recipients
from .._operations.backup.backups import staging_file, store_snapshot
from .._operations.backup.offsite_check import offsite_problem
from .._operations.backup.snapshot_input import is_plain
from .._operations.backup.snapshot_records import SUFFIX, parse_members, record_warnings
from .._operations.backup.staging import copy_privately, discard, give_to_owner, remove_abandoned
from .._operations.backup.verification import path_error, read_snapshot
from .._operations.cluster.exceptions import Refused
from .._operations.host.atomic import flush
from .._operations.restore.contents import describe_snapshot
from .results import Result, run_module

Params = t.Mapping[str, t.Any]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "required": True, "choices": list(_OPERATION_BY_STATE)},
            "directory": {"type": "path"},
            "path": {"type": "path"},
            "is_temporary": {"type": "bool", "default": False},
            "target": {"type": "path"},
            "count_keys": {"type": "bool", "default": False},
            "record": {"type": "dict"},
            "recipients": {"type": "list", "elements": "str"},
            "offsite": {"type": "dict"},
            "host": {"type": "str"},
            "dest": {"type": "path"},
            "staging": {"type": "path"},
        },
        supports_check_mode=True,
    )
    run_module(module, lambda: _run_operation(module.params, module.check_mode))


def _run_operation(params: Params, check_mode: bool) -> Result:
    try:
        return {"changed": False, **_OPERATION_BY_STATE[params["state"]](params, check_mode)}
    except OSError as error:
        raise path_error(params["path"], error) from error


def _list_backups(params: Params, _check_mode: bool) -> Result:
    return dict(catalog.build_listing(params["directory"] or "", params["path"] or "", params["count_keys"]))


def _describe_snapshot(params: Params, _check_mode: bool) -> Result:
    """Verifies and describes the snapshot at `path`. `snapshot` is None unless the file is usable as it is."""
    path = params["path"]
    if not is_plain(path):
        # The controller must decrypt or unpack the file.
        return {"snapshot": None}
    snapshot = read_snapshot(path, counts_keys=True)
    return {**describe_snapshot(snapshot), "warnings": record_warnings(snapshot)}


def _copy_to_target(params: Params, check_mode: bool) -> Result:
    """Copies the file at `path` to `target`. The restore verifies the copy."""
    source = params["path"]
    target = params["target"]
    if os.path.realpath(source) == os.path.realpath(target):
        return {}
    if not check_mode:
        Path(target).unlink(missing_ok=True)
        copy_privately(source, target, may_link=params["is_temporary"])
        os.chown(target, os.geteuid(), os.getegid())
    return {"changed": True, "diff": {"before": "", "after": f"{target}\n"}}


def _discard_temporary_file(params: Params, _check_mode: bool) -> Result:
    """Deletes the temporary file at `path`, even in check mode, which creates such files too."""
    discard(params["path"])
    return {}


def _stage_for_fetch(params: Params, _check_mode: bool) -> Result:
    """Copies the file at `path` to `staging`, from where the action plugin fetches it."""
    staging = params["staging"]
    remove_abandoned(staging)
    copy_privately(params["path"], staging, may_link=params["is_temporary"])
    give_to_owner(staging, os.path.dirname(staging))
    return {"staged_size": os.path.getsize(staging)}


def _store_replay(params: Params, check_mode: bool) -> Result:
    """Adds the snapshot from a WAL replay to the backup directory, unless a backup there has its checksum."""
    source = params["path"]
    directory = params["directory"]
    record = dict(params["record"])
    if any(backup.record.sha256 == record["sha256"] for backup in catalog.all_backups(directory)):
        return {}
    result = {"changed": True, "diff": {"before": "", "after": f"the replayed snapshot in {directory}\n"}}
    if check_mode:
        return result

    # The timer must be able to read the files, so they get the owner of the directory, or else that of the data.
    owner_reference = directory if os.path.isdir(directory) else os.path.dirname(source)
    replay = record.pop("replay")
    record["members"] = parse_members(record["members"])
    extension = catalog.replay_extension(replay, record["sha256"])
    with contextlib.suppress(FileExistsError):
        os.makedirs(os.path.dirname(directory.rstrip("/")), 0o755)
    with staging_file(directory, record["size"]) as staging:
        copy_privately(source, staging, may_link=params["is_temporary"])
        name = BackupName(record["taken_at"].replace(":", "-"))
        stored = store_snapshot(Snapshot(staging, **record), directory, extension, name, replay=replay)
    record_path = stored.path + SUFFIX
    for path in (directory, stored.path, record_path):
        give_to_owner(path, owner_reference)
    flush(stored.path, record_path)
    return result


def _check_upload(params: Params, _check_mode: bool) -> Result:
    """Raises Refused unless `age` can encrypt for any `recipients`, and the host has any files in `offsite`."""
    if params["recipients"]:
        check_recipients(params["recipients"], params["host"])
    offsite = params["offsite"]
    problem = offsite and offsite_problem(**offsite)
    if problem:
        raise Refused(unusable(params["host"], problem, offsite["user"], offsite["group"]))
    return {}


_OPERATION_BY_STATE = {
    "listed": _list_backups,
    "described": _describe_snapshot,
    "fetched": _stage_for_fetch,
    "placed": _copy_to_target,
    "stored": _store_replay,
    "discarded": _discard_temporary_file,
    "checked": _check_upload,
}
