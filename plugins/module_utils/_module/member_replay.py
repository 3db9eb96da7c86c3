# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
# Note that this module util is **PRIVATE** to the collection. It can have breaking changes at any time.
# Do not use this from other collections or standalone plugins/modules!
"""member_replay: describes the WALs on a host, searches one, and applies one to a copy of a backup."""

from __future__ import annotations

import contextlib
import os
import typing as t

from ansible.module_utils.basic import AnsibleModule

from .._operations.backup.staging import copy_privately, make_room
from .._operations.backup.verification import path_error, require_unchanged
from .._operations.data.raft_files import Unreadable
from .._operations.host.image_binary import temporary_binary
from .._operations.keys.outline import load_outline, outline_of
from .._operations.keys.search import search_log
from .._operations.restore.history_check import log_difference, sample_database, sample_difference
from .._operations.restore.member_logs import Paths, describe_logs, opened
from .._operations.restore.point_in_time import Request, replay_backup
from .commands import runner_of
from .results import Result, run_module


def main() -> None:
    module = AnsibleModule(
        argument_spec={
            "state": {"type": "str", "choices": ["described", "searched", "applied"], "default": "described"},
            "data_dir": {"type": "path", "required": True},
            "wal_dir": {"type": "path"},
            "with_earlier": {"type": "bool", "default": False},
            "suffix": {"type": "str", "default": ""},
            "path": {"type": "path"},
            "sha256": {"type": "str"},
            "last_index": {"type": "int"},
            "committed": {"type": "int"},
            "source_entry": {"type": "int", "default": 0},
            "patterns": {"type": "list", "elements": "str", "default": []},
            "program": {"type": "path"},
            "image": {"type": "str"},
            "only_keys": {"type": "bool", "default": False},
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
    run_module(module, lambda: {"changed": False, **_run(module)})


def _run(module: AnsibleModule) -> Result:
    params = module.params
    data_dir = params["data_dir"]
    wal_dir = params["wal_dir"] or ""
    try:
        if params["state"] == "described":
            return {"logs": describe_logs(data_dir, wal_dir, params["with_earlier"])}
        if params["staging_size"]:
            make_room(params["staging"], params["staging_size"])
            return {}
        with opened(data_dir, wal_dir, params["suffix"]) as paths:
            return _search(params, paths) if params["state"] == "searched" else _apply(module, paths)
    except OSError as error:
        raise path_error(data_dir, error) from error


def _search(params: t.Mapping[str, t.Any], paths: Paths) -> Result:
    """If the controller has the backup, it compares that with the returned `history`."""
    backup = params["path"]
    outline = outline_of(backup, params["patterns"]) if backup else load_outline(params["staging"])
    history = sample_database(paths, outline.ending.revision)
    difference = log_difference(outline.ending, paths)
    if backup and not difference:
        difference = sample_difference(backup, history)
    result: Result = {"difference": difference, "history": history._asdict(), "gap": "", "found": None}
    try:
        if not difference:
            result["found"] = search_log(
                outline,
                paths,
                last_index=params["last_index"],
                committed=params["committed"],
                patterns=params["patterns"],
                source_entry=params["source_entry"],
            )
    except Unreadable as error:
        result["gap"] = str(error)
    return result


def _apply(module: AnsibleModule, paths: Paths) -> Result:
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
        return {"warnings": replay_backup(staging, Request(paths, params["last_index"], program, params["only_keys"]))}
