# Copyright (c) 2026, the quorum.etcd founders
# GNU General Public License v3.0 or later (see LICENSE or https://www.gnu.org/licenses/gpl-3.0.txt)
# SPDX-License-Identifier: GPL-3.0-or-later
"""Finds the snapshot of a restore, and verifies it on the machine that has it."""

from __future__ import annotations

import os
import typing as t
from pathlib import Path

from ...module_utils._core.records.snapshots import FoundFile, HostFile, Listing
from ...module_utils._core.role.data import restore_source
from ...module_utils._core.role.run.state import Run
from ...module_utils._operations.archive.directory import has_increments
from ...module_utils._operations.backup.age import is_encrypted
from ...module_utils._operations.backup.catalog import is_replayed, listing
from ...module_utils._operations.backup.encrypted import decrypted
from ...module_utils._operations.backup.snapshot_input import open_snapshot, shown_as
from ...module_utils._operations.backup.snapshot_records import SUFFIX, record_warnings, snapshot_data
from ...module_utils._operations.backup.verification import path_error
from ...module_utils._operations.restore.contents import read_contents
from .. import _plaintext
from .._action import Result
from .._progress import progress
from .._scope import CONTROLLER, reads
from .._step import Call, Step
from . import restore_plan, snapshot_files
from .snapshot_files import limits


def listed(step: Step, host: str, **args: object) -> Listing:
    return t.cast(Listing, step.call(Call("member_backups", {"state": "listed", **args}, host=host)))


def locate(step: Step, run: Run) -> tuple[str, FoundFile] | None:
    """The host with the file, or None for the controller. `run` is that of a reachable host."""
    path = run.options.get("restore_from", "")
    hosts = restore_source.searched_hosts(run)
    is_local = os.path.lexists(path)
    if is_local and not is_replayed(path):
        return None
    found = restore_source.holders({one.host: listed(step, one.host, path=path) for one in hosts if path})
    # The controller may be the host that has saved the result of a replay.
    if is_local and all(file["is_replayed"] for _host, file in found):
        return None
    if not found:
        search = {"path": path or None, "count_keys": True}
        on_hosts = {
            one.host: listed(step, one.host, directory=one.options["backup_host_dir"], **search) for one in hosts
        }
        step.refuse(restore_source.no_snapshot(run, listing(run.options["backup_dir"], "", True), on_hosts))
    for warning in restore_source.choice_warnings(path, found):
        step.warn(warning)
    return found[0]


@reads(CONTROLLER)
def verify(step: Step) -> Result:
    located = locate(step, step.run)
    path = os.path.abspath(step.run.options["restore_from"])
    is_archived = located[1].get("has_increments") if located else has_increments(path)
    origin: Result = {
        "host": located[0] if located else "",
        "is_encrypted": False,
        "replay": None,
        "has_increments": is_archived,
    }
    if is_archived and not (step.run.options["restore_until"] or step.run.operation.copies_keys):
        step.warn(restore_source.UNUSED_INCREMENTS)
    file = path
    try:
        if located:
            on_host: HostFile = {"host": located[0], "path": path, "is_temporary": False}
            found = described_on_host(step, on_host, path)
            if found:
                return {**found, **origin}
            file = _fetch_with_record(step, on_host, located[1])
        if is_encrypted(file):
            origin["is_encrypted"] = True
            with progress(lambda: f"Decrypting {path}"), shown_as(file, path):
                file = decrypted(file, _plaintext.new_directory(), step.identity())
        return {**_described(step, file, path), **origin}
    except OSError as error:
        raise path_error(path, error) from error


def _fetch_with_record(step: Step, on_host: HostFile, found: FoundFile) -> str:
    """Returns a copy with the record and the time of the original. Raises OSError."""
    file = snapshot_files.fetched(step, on_host)
    os.utime(file, (found["modified"], found["modified"]))
    if found["record"]:
        Path(file + SUFFIX).write_text(found["record"], "utf-8")
    return file


def _described(step: Step, file: str, path: str) -> Result:
    """Verifies a file on the controller. Results and messages call it `path`."""
    with progress(lambda: f"Verifying {path}"), shown_as(file, path), open_snapshot(file, **limits(step.run)) as found:
        for warning in record_warnings(found):
            step.warn(warning.replace(file, path))
        snapshot = snapshot_data(found._replace(path=path))
        return {"snapshot": snapshot, **restore_plan.contents(step, snapshot, read_contents(file, found.path), file)}


def described_on_host(step: Step, file: HostFile, path: str, required: bool = True) -> Result:
    """Verifies a file on its host. The result calls it `path`, and is empty unless the file is a plain snapshot."""
    args = {"state": "described", "path": file["path"]}
    with step.secret():
        result = step.call(Call("member_backups", args, required=required, host=file["host"]))
    if not result.get("snapshot"):
        return {}
    snapshot = {**result["snapshot"], "path": path}
    return {"snapshot": snapshot, **restore_plan.contents(step, snapshot, result["contents"], "", file)}
