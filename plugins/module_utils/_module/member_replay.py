# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_replay: finds and searches a host's WALs and archived writes, and applies them to a copy of a backup."""

from __future__ import annotations

import contextlib
import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from .._core.archive.selection import Wanted
from .._core.backup.checkpoints import Checkpoint
from .._formats.bbolt.key_history import HistorySample
from .._operations.archive import collect
from .._operations.backup.staging import copy_privately, make_room, remove_abandoned
from .._operations.backup.verification import path_error, require_unchanged
from .._operations.data.raft_files import Unreadable
from .._operations.host.image_binary import temporary_binary
from .._operations.keys.outline import Outline, load_outline, outline_of
from .._operations.keys.search import search_log
from .._operations.restore.history_check import log_difference, sample_database, sample_difference
from .._operations.restore.member_logs import Paths, describe_logs, open_member_data
from .._operations.restore.point_in_time import Request, replay_backup
from .._operations.restore.replay_source import Archived, Source, archive_difference
from .commands import runner_of
from .results import Result, run_module


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {
                "type": "str",
                "choices": ["described", "collected", "received", "compared", "searched", "applied"],
                "default": "described",
            },
            "data_dir": {"type": "path", "required": True},
            "wal_dir": {"type": "path"},
            "with_earlier": {"type": "bool", "default": False},
            "suffix": {"type": "str", "default": ""},
            "uses_wal": {"type": "bool", "default": True},
            "archived": {"type": "dict"},
            "request": {"type": "dict"},
            "path": {"type": "path"},
            "sha256": {"type": "str"},
            "last_index": {"type": "int"},
            "committed": {"type": "int"},
            "source_entry": {"type": "int", "default": 0},
            "patterns": {"type": "list", "elements": "str", "default": []},
            "program": {"type": "path"},
            "image": {"type": "str"},
            "only_keys": {"type": "bool", "default": False},
            "checkpoints": {"type": "dict", "default": {}},
            "accept": {"type": "list", "elements": "str", "default": []},
            "src": {"type": "path"},
            "keep_staged": {"type": "bool", "default": False},
            "staging": {"type": "path"},
            "staging_size": {"type": "int"},
        },
        required_if=[
            ("state", "searched", ("last_index", "committed")),
            ("state", "applied", ("last_index", "sha256")),
        ],
        supports_check_mode=True,
    )
    run_module(module, lambda: {"changed": False, **_run_operation(module)})


def _run_operation(module: AnsibleModule) -> Result:
    """Runs the operation that `state` names. With `staging_size`, only checks the disk space for an upload."""
    params = module.params
    data_dir = params["data_dir"]
    wal_dir = params["wal_dir"] or ""
    try:
        if params["state"] == "described":
            return {"logs": describe_logs(data_dir, wal_dir, params["with_earlier"])}
        if params["staging_size"]:
            make_room(params["staging"], params["staging_size"])
            return {}
        if params["state"] == "collected":
            return _collect_increments(params["request"], params["staging"])
        if params["state"] == "received":
            require_unchanged(params["staging"], params["sha256"], "the copy of the increments")
            return {}
        archived = Archived(**params["archived"]) if params["archived"] else None
        with open_member_data(data_dir, wal_dir, params["suffix"]) as paths:
            source = Source(paths if params["uses_wal"] else None, archived)
            if params["state"] == "applied":
                return _replay_onto_backup(module, source)
            return _compare_and_search(params, source)
    except OSError as error:
        raise path_error(data_dir, error) from error


def _collect_increments(request: t.Mapping[str, t.Any], staging: str) -> Result:
    """Verifies the archived WAL increments beside a backup, and bundles them in the file `staging`."""
    remove_abandoned(staging)
    parsed = collect.Request(**request)._replace(wanted=Wanted(**request["wanted"]))
    archive, warnings = collect.collect(parsed, staging, identity=None)
    return {"archive": archive, "warnings": warnings}


def _compare_histories(backup: str | None, outline: Outline, paths: Paths | None) -> Result:
    """Returns in `difference` how a member's data diverges from a backup's history; empty if it does not.

    `backup` is None if the controller has the file, and compares it with the returned `history` itself. `paths` is
    None if the member's data is not used.
    """
    if paths is None:
        return {"difference": "", "history": HistorySample()._asdict()}
    history = sample_database(paths, outline.ending.revision)
    difference = log_difference(outline.ending, paths)
    if backup and not difference:
        difference = sample_difference(backup, history)
    return {"difference": difference, "history": history._asdict()}


def _compare_and_search(params: t.Mapping[str, t.Any], source: Source) -> Result:
    """Compares the log with a backup's history, and in the state `searched` finds the deletions after the backup.

    In the result, `difference` says how the histories diverge, and `gap` why the log cannot be read.
    """
    backup = params["path"]
    outline = outline_of(backup, params["patterns"]) if backup else load_outline(params["staging"])
    result: Result = {**_compare_histories(backup, outline, source.paths), "gap": "", "found": None}
    try:
        result["difference"] = result["difference"] or archive_difference(source)
        if params["state"] == "searched" and not result["difference"]:
            result["found"] = search_log(
                outline,
                source,
                last_index=params["last_index"],
                committed=params["committed"],
                patterns=params["patterns"],
                source_entry=params["source_entry"],
            )
    except Unreadable as error:
        result["gap"] = str(error)
    return result


def _replay_onto_backup(module: AnsibleModule, source: Source) -> Result:
    """Applies the log entries up to `last_index` to a copy of the backup at `staging`."""
    params = module.params
    staging = params["staging"]
    if params["path"]:
        make_room(staging, os.path.getsize(params["path"]))
        copy_privately(params["path"], staging)
    require_unchanged(staging, params["sha256"], params["path"] or params["src"])
    with contextlib.ExitStack() as stack:
        program = params["program"]
        if params["image"]:
            program = stack.enter_context(temporary_binary(runner_of(module), params["image"], params["data_dir"]))
        members = {host: Checkpoint(**fields) for host, fields in params["checkpoints"].items()}
        request = Request(source, params["last_index"], program, params["only_keys"], members, params["accept"])
        return replay_backup(staging, request)._asdict()
