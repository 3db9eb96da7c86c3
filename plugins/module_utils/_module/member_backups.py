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

from .._core.backup.snapshots import Snapshot
from .._operations.backup import catalog
from .._operations.backup.age import check_recipients
from .._operations.backup.backups import staging_file, store_snapshot
from .._operations.backup.past_revisions import restored_revision
from .._operations.backup.snapshot_input import is_plain
from .._operations.backup.snapshot_records import SUFFIX, parse_members, record_warnings, snapshot_data
from .._operations.backup.staging import copy_privately, discard, give_to_owner, remove_abandoned
from .._operations.backup.verification import path_error, read_snapshot, require_unchanged
from .._operations.host.atomic import flush
from .._operations.restore.contents import read_contents
from .._operations.restore.restore_records import read_records
from .results import Result, run_module

Params = t.Mapping[str, t.Any]


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "required": True, "choices": list(_STATES)},
            "directory": {"type": "path"},
            "path": {"type": "path"},
            "is_temporary": {"type": "bool", "default": False},
            "sha256": {"type": "str"},
            "target": {"type": "path"},
            "count_keys": {"type": "bool", "default": False},
            "records_dir": {"type": "path"},
            "revision_file": {"type": "path"},
            "record": {"type": "dict"},
            "recipients": {"type": "list", "elements": "str"},
            "host": {"type": "str"},
            "dest": {"type": "path"},
            "staging": {"type": "path"},
        },
        supports_check_mode=True,
    )
    run_module(module, lambda: _run(module.params, module.check_mode))


def _run(params: Params, check_mode: bool) -> Result:
    try:
        return {"changed": False, **_STATES[params["state"]](params, check_mode)}
    except OSError as error:
        raise path_error(params["path"], error) from error


def _list(params: Params, _check_mode: bool) -> Result:
    return dict(catalog.listing(params["directory"] or "", params["path"] or "", params["count_keys"]))


def _restored(params: Params, _check_mode: bool) -> Result:
    records, warnings = read_records(params["records_dir"])
    try:
        saved = catalog.saved_replays(params["directory"])
    except OSError as error:
        saved = []
        warnings.append(f"{params['directory']} cannot be read: {error.strerror}.")
    earlier = {"records": records, "saved": saved, "initial_revision": restored_revision(params["revision_file"])}
    return {"earlier": earlier, "warnings": warnings}


def _describe(params: Params, _check_mode: bool) -> Result:
    """The controller must decrypt or unpack any other file."""
    path = params["path"]
    if not is_plain(path):
        return {"snapshot": None}
    snapshot = read_snapshot(path)
    contents = read_contents(path, path)
    return {"snapshot": snapshot_data(snapshot), "contents": contents, "warnings": record_warnings(snapshot)}


def _place(params: Params, check_mode: bool) -> Result:
    source = params["path"]
    target = params["target"]
    if os.path.realpath(source) == os.path.realpath(target):
        return {}
    if not check_mode:
        Path(target).unlink(missing_ok=True)
        copy_privately(source, target, may_link=params["is_temporary"])
        os.chown(target, os.geteuid(), os.getegid())
        require_unchanged(target, params["sha256"], source)
    return {"changed": True, "diff": {"before": "", "after": f"{target}\n"}}


def _discard(params: Params, _check_mode: bool) -> Result:
    """Check mode makes temporary files too."""
    discard(params["path"])
    return {}


def _fetch(params: Params, _check_mode: bool) -> Result:
    staging = params["staging"]
    remove_abandoned(staging)
    copy_privately(params["path"], staging, may_link=params["is_temporary"])
    give_to_owner(staging, os.path.dirname(staging))
    return {"staged_size": os.path.getsize(staging)}


def _store(params: Params, check_mode: bool) -> Result:
    """The timer must be able to read the files, so they get the owner of the directory, or else that of the data."""
    source, directory, record = params["path"], params["directory"], dict(params["record"])
    if any(backup.record.sha256 == record["sha256"] for backup in catalog.all_backups(directory)):
        return {}
    if not check_mode:
        model = directory if os.path.isdir(directory) else os.path.dirname(source)
        replay = record.pop("replay")
        record["members"] = parse_members(record["members"])
        extension = catalog.replay_extension(replay, record["sha256"])
        with contextlib.suppress(FileExistsError):
            os.makedirs(os.path.dirname(directory.rstrip("/")), 0o755)
        with staging_file(directory, record["size"]) as path:
            copy_privately(source, path)
            stored = store_snapshot(Snapshot(path, **record), directory, extension, replay=replay)
        for one in (directory, stored.path, stored.path + SUFFIX):
            give_to_owner(one, model)
        flush(stored.path, stored.path + SUFFIX)
    return {"changed": True, "diff": {"before": "", "after": f"the replayed snapshot in {directory}\n"}}


def _check(params: Params, _check_mode: bool) -> Result:
    check_recipients(params["recipients"], params["host"])
    return {}


_STATES = {
    "listed": _list,
    "restored": _restored,
    "described": _describe,
    "fetched": _fetch,
    "placed": _place,
    "stored": _store,
    "discarded": _discard,
    "checked": _check,
}
