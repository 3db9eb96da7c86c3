# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""member_replay: finds and searches a host's WALs and archived writes, and applies them to a copy of a backup.

Every call compiles what it imports, so a state imports its own code.
"""

# pylint: disable=import-outside-toplevel

from __future__ import annotations

import contextlib
import os
import tempfile
import typing as t

from ansible.module_utils.basic import AnsibleModule

from .._operations.backup.staging import copy_privately, make_room, remove_abandoned
from .._operations.backup.verification import path_error, require_unchanged
from .._operations.host.programs import run_in_task
from .._operations.restore.member_logs import describe_logs, open_member_data
from .._operations.restore.replay_source import Archived, Source
from .._operations.restore.restore_records import describe_earlier_restores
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
            "backup_dirs": {"type": "list", "elements": "path", "default": []},
            "restores": {"type": "dict"},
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
            "harmless_size": {"type": "int", "default": 0},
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
            return {**_describe_sources(params), **_describe_restores(params)}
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
            from .member_replay_search import compare_and_search

            return compare_and_search(params, source)
    except OSError as error:
        raise path_error(data_dir, error) from error


def _describe_sources(params: t.Mapping[str, t.Any]) -> Result:
    """Describes the host's files, and then its WALs. In that order, no file is ahead of a running member's WAL."""
    from .._operations.archive.known_states import states_on_host

    states = states_on_host(params["data_dir"], params["backup_dirs"])
    logs = describe_logs(params["data_dir"], params["wal_dir"] or "", params["with_earlier"])
    return {"logs": logs, "states": [state._asdict() for state in states]}


def _describe_restores(params: t.Mapping[str, t.Any]) -> Result:
    if not params["restores"]:
        return {}
    earlier, warnings = describe_earlier_restores(**params["restores"])
    return {"earlier": earlier, "warnings": warnings}


def _collect_increments(request: t.Mapping[str, t.Any], staging: str) -> Result:
    """Verifies the archived WAL increments around a backup, and bundles them in the file `staging`.

    `archive` is None if the backup's cluster has none.
    """
    from .._core.archive.listing import Location
    from .._core.backup.snapshots import Snapshot
    from .._operations.archive.bucket import Bucket
    from .._operations.backup.encrypted import NO_IDENTITY
    from .._operations.backup.snapshot_records import parse_members

    remove_abandoned(staging)
    fields = request["snapshot"]
    snapshot = Snapshot(**{**fields, "members": parse_members(fields["members"])})
    with tempfile.TemporaryDirectory(dir=os.path.dirname(staging)) as work:
        bucket = Bucket(Location(os.path.dirname(snapshot.path)), NO_IDENTITY, work, backup=snapshot.path)
        selected = bucket.continue_backup(snapshot.path, snapshot, request["until"], request["stops_at_target"])
        if selected:
            os.replace(selected.bundle, staging)
    return {"archive": selected and selected.archive, "warnings": bucket.warnings}


def _replay_onto_backup(module: AnsibleModule, source: Source) -> Result:
    """Applies the log entries up to `last_index` to a copy of the backup at `staging`, and describes the result."""
    from .._core.backup.checkpoints import Checkpoint
    from .._operations.restore.contents import describe_snapshot
    from .._operations.restore.point_in_time import ReplayRequest, replay_backup

    params = module.params
    staging = params["staging"]
    if params["path"]:
        make_room(staging, os.path.getsize(params["path"]))
        copy_privately(params["path"], staging)
    require_unchanged(staging, params["sha256"], params["path"] or params["src"])
    with contextlib.ExitStack() as stack:
        program = params["program"]
        if params["image"]:
            from .._operations.host.image_binary import temporary_binary

            program = stack.enter_context(temporary_binary(run_in_task, params["image"], params["data_dir"]))
        members = {host: Checkpoint(**fields) for host, fields in params["checkpoints"].items()}
        options = {name: params[name] for name in ("last_index", "only_keys", "accept", "harmless_size")}
        request = ReplayRequest(source, program=program, members=members, **options)
        replayed = replay_backup(staging, request)
    description = describe_snapshot(replayed.snapshot) if replayed.snapshot else {}
    return {"verified_index": replayed.verified_index, "warnings": replayed.warnings, **description}
